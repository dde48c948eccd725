package dev.quoin.deploy.plan;

import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.format.Peer;
import dev.quoin.deploy.format.Progress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Remembers what one member has heard from the others, in order to tell which of them fell silent in its turn or its trial. One thread uses it. */
public final class TurnWatch {
    /**
     * What has become of the members whose turn it was.
     *
     * @param returning whether the members are going back to code that has served before
     * @param silent the IDs of those that stopped answering in their turn or their trial
     * @param failure why the rollout fails because of one of them, or the empty string
     */
    public record Findings(boolean returning, Set<String> silent, String failure) {
        public static final Findings NONE = new Findings(false, Set.of(), "");
    }

    /** The last answer of each member, since the document or its outcome last changed. */
    private final Map<String, Peer> heard = new HashMap<>();

    private final Map<String, Long> silentSince = new HashMap<>();
    private String digest = "";
    private boolean failed;

    /** Takes the answers of one round of requests, at a time in milliseconds. */
    public Findings observe(Peer self, List<Peer> others, Rollout rollout, Deployment deployment, long now) {
        Progress own = self.progress();
        if (!own.digest().equals(digest) || failed != (own.outcome() == Outcome.FAILED)) {
            digest = own.digest();
            failed = own.outcome() == Outcome.FAILED;

            heard.clear();
            silentSince.clear();
        }
        long limit = deployment.trial().stepMillis();
        String failure = "";
        for (String id : deployment.members()) {
            Peer peer = others.stream()
                    .filter(other -> other.id().equals(id))
                    .findFirst()
                    .orElse(null);
            if (peer != null && peer.follows()) {
                heard.put(id, peer);
                silentSince.remove(id);
            } else if (!id.equals(self.id()) && (silentSince.containsKey(id) || hadTurn(id, rollout))) {
                long since = silentSince.computeIfAbsent(id, key -> now);
                if (peer == null) {
                    failure = Optional.ofNullable(heard.get(id)).map(Peer::name).orElse(id)
                            + ": it was removed from the cluster" + moment(id);
                } else if (now - since >= limit) {
                    failure = peer.name() + ": it stopped answering" + moment(id) + lastStep(id)
                            + "; the new code may have ended or blocked it, so see its log and restart it";
                }
            }
        }
        // Silence cannot fail a return, because there is nothing further to go back to.
        boolean returning = deployment.isReturn(own.outcome());

        return new Findings(
                returning,
                Set.copyOf(silentSince.keySet()),
                own.outcome() == Outcome.ROLLING && !returning ? failure : "");
    }

    /**
     * Returns whether a member that does not answer was running new code when it fell silent. A learner changes first, and cannot
     * write that to the key. After a failure the key may still name the member that caused it.
     */
    private boolean hadTurn(String id, Rollout rollout) {
        boolean named = rollout.digest().equals(digest) && rollout.turn().equals(id);
        Peer last = heard.get(id);
        if (last == null) {
            return named && !failed;
        }
        Progress theirs = last.progress();
        boolean informed = theirs.digest().equals(digest) && failed == (theirs.outcome() == Outcome.FAILED);
        if (informed && theirs.phase() != Progress.Phase.PENDING) {
            return theirs.phase() == Progress.Phase.CHANGING || theirs.stuck() || theirs.onTrial();
        }
        // It had not begun when it last answered, so only the key or its being a learner tells that it was next.
        return named || (last.learner() && !failed);
    }

    private String moment(String id) {
        Peer last = heard.get(id);
        return last != null && last.progress().onTrial() ? " after its turn" : " in its turn";
    }

    private String lastStep(String id) {
        Peer last = heard.get(id);
        return last == null
                        || last.progress().phase() != Progress.Phase.CHANGING
                        || last.progress().activity().isEmpty()
                ? ""
                : ", after \"" + last.progress().activity() + "\"";
    }
}
