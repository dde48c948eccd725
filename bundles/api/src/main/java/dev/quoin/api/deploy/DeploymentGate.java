package dev.quoin.api.deploy;

import org.osgi.annotation.versioning.ProviderType;

/**
 * A service whose properties tell the member what the cluster's deployment demands of it. A member with
 * {@code deploy-public-keys} holds v3 requests until this service is registered. When the service is unregistered, its last
 * properties stay in force.
 */
@ProviderType
public interface DeploymentGate {
    /** Service property, {@code String}: why v3 requests must wait, or the empty string if the member may serve them. */
    String WAITING_FOR = "quoin.deploy.waiting-for";

    /** Service property, {@code String[]}: the bundles whose filters are required, in addition to {@code required-filters}. */
    String REQUIRED_FILTERS = "quoin.deploy.required-filters";

    /** Service property, {@code Boolean}: whether the member runs deployed bundles, configurations or required filters. */
    String ACTIVE = "quoin.deploy.active";

    /**
     * Service property, {@code String[]}: the bundles that are being changed. Their filters see only samples, and the clients'
     * requests wait for them.
     */
    String CHANGING = "quoin.deploy.changing";
}
