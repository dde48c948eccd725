package dev.quoin.deploy.rollout;

import dev.quoin.common.datadir.EngineNames;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Setting;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Examines a member's recorded state when the bundle {@code deploy} starts: it detects a change that was interrupted by the end of the
 * process, and restores the configurations.
 *
 * @param process identifies the current run of the member's process
 */
record Restart(LocalState state, String process) {
    /** Returns whether the previous process exited during a change. The launcher has then installed the fallback's jars. */
    boolean wasInterrupted() {
        String earlier = state.intent().turn().process();
        return !earlier.isEmpty() && !earlier.equals(process);
    }

    /** Returns the reason with which the interrupted change fails the rollout. */
    String interruptionReason() {
        String step = state.intent().step();
        return "its process exited while it was applying the deployment"
                + (step.isEmpty() ? "" : ", during \"" + step + "\"") + "; see its log";
    }

    /** Writes the configurations that belong to the installed jars. */
    void configure(ConfigurationAccess configurations) throws DeployException {
        LocalState.Intent intent = state.intent();
        if (intent.turn().process().equals(process)) {
            // An update has restarted only this bundle, and Config Admin has kept the configurations.
            return;
        }
        Map<String, Map<String, Setting>> all = new TreeMap<>(state.running().configurations());
        if (wasInterrupted()) {
            all.putAll(intent.turn().fallback().configurations());
            if (!EngineNames.same(intent.target().engine(), state.running().engine())
                    && !intent.step().equals(LocalChange.CONFIGURE)) {
                // The store may have been switched already. The new engine has then stayed installed, and needs its
                // configuration too.
                intent.target().configurations().forEach(all::putIfAbsent);
            }
        } else if (!intent.step().isEmpty() && !intent.step().equals(LocalChange.CONFIGURE)) {
            // A change that was stored without a turn wrote all of the target's configurations in its first step.
            all.putAll(intent.target().configurations());
        }
        Content content = new Content(List.of(), all, List.of(), "");
        configurations.write(
                content,
                configurations.outdated(content).stream()
                        .filter(all::containsKey)
                        .toList());
    }
}
