package dev.quoin.deploy.rollout;

import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.Deployment;
import java.util.List;

/**
 * A document that came with a snapshot, and that is for a cluster of another name or cannot be verified. It is never run. The member
 * remembers it so that it does not serve the data without the filters that guarded it, and can name what it lacks.
 *
 * @param refusal why its signature is not verified, or the empty string
 */
record RestoredDocument(Documents.Known known, Deployment deployment, String refusal) {
    /** Anybody may have written an unverified document, so a message quotes only a little of it. */
    private static final int NAMES_SHOWN_MAX = 8;

    /** Returns why the member does not serve and what to do, or the empty string if the document demands nothing. */
    String advice() {
        Content lacked = deployment.goal(known.outcome());
        if (!refusal.isEmpty()) {
            return "it was restored with a deployment that has the bundles " + first(lacked.bundleNames())
                    + " and requires the filters " + first(lacked.requiredFilters())
                    + "; run 'quoin deploy apply' with the present key, or add the earlier public key to the"
                    + " member's; " + refusal;
        }
        return lacked.equals(Content.EMPTY)
                ? ""
                : "it was restored from the cluster " + deployment.cluster() + ", and lacks its deployment "
                        + deployment.serial() + " with the bundles "
                        + lacked.bundles().stream().map(Artifact::label).toList() + "; run 'quoin deploy apply'";
    }

    private static List<String> first(List<String> names) {
        return names.stream().limit(NAMES_SHOWN_MAX).toList();
    }
}
