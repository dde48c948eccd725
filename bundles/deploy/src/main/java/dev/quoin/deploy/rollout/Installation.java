package dev.quoin.deploy.rollout;

/**
 * The four sides of one member that a deployment acts on. A {@code DeployException} from any of them means that the deployment
 * does not work on this member.
 */
public record Installation(
        BundleAccess bundles, ConfigurationAccess configurations, MemberChecks checks, ClientGate gate) {}
