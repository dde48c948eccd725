package dev.quoin.server.access.filter;

import dev.quoin.api.deploy.DeploymentGate;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What the cluster's deployment demands of this member's filters, as the {@link DeploymentGate} last told.
 *
 * @param enforced whether the member has {@code --deploy-public-keys}, and not {@code --deploy-optional}
 * @param changing the bundles whose filters see only samples
 */
record DeploymentDemands(boolean enforced, String waitingFor, List<String> requiredFilters, List<String> changing) {

    static final DeploymentDemands UNKNOWN = new DeploymentDemands(
            false, "--deploy-public-keys is set, but the bundle deploy is not running", List.of(), List.of());

    DeploymentDemands enforcing(boolean now) {
        return new DeploymentDemands(now, waitingFor, requiredFilters, changing);
    }

    DeploymentDemands with(Map<String, ?> gate) {
        return new DeploymentDemands(
                enforced,
                String.valueOf(gate.get(DeploymentGate.WAITING_FOR)),
                gate.get(DeploymentGate.REQUIRED_FILTERS) instanceof String[] names ? List.of(names) : List.of(),
                gate.get(DeploymentGate.CHANGING) instanceof String[] bundles ? List.of(bundles) : List.of());
    }

    boolean holdsRequests() {
        return enforced && !waitingFor.isEmpty();
    }

    /** Returns why requests wait, or the empty string. */
    String gateReason() {
        return holdsRequests()
                ? waitingFor + " (requests wait; --deploy-optional starts the member without the deployment)"
                : "";
    }

    /** Adds the deployment's required filters to those of the flag. */
    List<String> addTo(List<String> byFlag) {
        return enforced
                ? Stream.concat(byFlag.stream(), requiredFilters.stream())
                        .distinct()
                        .toList()
                : byFlag;
    }
}
