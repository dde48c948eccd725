package dev.quoin.deploy.rollout;

import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Setting;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What a member finds when the bundle {@code deploy} starts, in the run of the process that {@code process} identifies. */
record Restart(LocalState state, String process) {
    /** Returns whether the last process ended during a change, so that the launcher has put the fallback's jars in place. */
    boolean followsDeath() {
        String earlier = state.intent().turn().process();
        return !earlier.isEmpty() && !earlier.equals(process);
    }

    String death() {
        String step = state.intent().step();
        return "its process ended in its turn" + (step.isEmpty() ? "" : ", during \"" + step + "\"") + "; see its log";
    }

    /** Writes the configurations that belong to the installed jars. */
    void configure(Installation installation) throws DeployException {
        LocalState.Intent intent = state.intent();
        if (intent.turn().process().equals(process)) {
            // An update has restarted only this bundle, and Config Admin has kept them.
            return;
        }
        Map<String, Map<String, Setting>> all = new TreeMap<>(state.running().configurations());
        if (followsDeath()) {
            all.putAll(intent.turn().fallback().configurations());
            if (!intent.target().engine().equals(state.running().engine())
                    && !intent.step().equals(LocalChange.CONFIGURE)) {
                // The store may be on a new engine, whose bundle has then stayed.
                intent.target().configurations().forEach(all::putIfAbsent);
            }
        } else if (!intent.step().isEmpty() && !intent.step().equals(LocalChange.CONFIGURE)) {
            // Release 1.1.0 wrote all configurations first.
            all.putAll(intent.target().configurations());
        }
        Content content = new Content(List.of(), all, List.of(), "");
        installation.configure(
                content,
                installation.unconfigured(content).stream()
                        .filter(all::containsKey)
                        .toList());
    }
}
