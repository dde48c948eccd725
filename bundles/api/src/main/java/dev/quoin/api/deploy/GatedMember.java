package dev.quoin.api.deploy;

import org.osgi.annotation.versioning.ProviderType;

/** A service of {@code server}, which tells the effect of the {@link DeploymentGate}. It does not block. */
@ProviderType
public interface GatedMember {
    /** Returns why v3 requests wait for the cluster's deployment, or the empty string if they do not. */
    String gateReason();
}
