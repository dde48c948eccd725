package dev.quoin.deploy.rollout;

import java.util.List;

/** Tells the server which client requests must wait for the deployment. */
public interface ClientGate {
    /**
     * Sets what the deployment demands of all requests.
     *
     * @param reason why they must wait, or the empty string
     * @param active whether the member runs deployed plugins
     */
    void demand(String reason, List<String> requiredFilters, boolean active);

    /** Makes the filters of these bundles see only samples, while other requests wait for them. An empty list ends that. */
    void holdFilters(List<String> bundles);
}
