package dev.quoin.operator.cluster;

import dev.quoin.operator.model.PodPolicy;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSecurityContextBuilder;
import io.fabric8.kubernetes.api.model.SeccompProfile;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.SecurityContextBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/** The user's security contexts, with what Pod Security's level "restricted" needs filled in where they set nothing. */
final class SecurityContexts {
    /** The user and group of Quoin's image. */
    private static final long IMAGE_ID = 1000;

    private final PodPolicy policy;
    private final boolean defaults;
    private final PodSecurityContext pod;
    private final SecurityContext container;

    /** Without the defaults a member keeps its image's user and capabilities, on which access to its volume may depend. */
    SecurityContexts(PodPolicy policy, boolean defaults) {
        this.policy = policy;
        this.defaults = defaults;
        pod = Objects.requireNonNullElseGet(policy.securityContext(), PodSecurityContext::new);
        container = Objects.requireNonNullElseGet(policy.containerSecurityContext(), SecurityContext::new);
    }

    PodSecurityContext pod(boolean claim) {
        PodSecurityContext merged = new PodSecurityContextBuilder(pod).build();
        if (defaults && merged.getSeccompProfile() == null) {
            merged.setSeccompProfile(new SeccompProfile(null, "RuntimeDefault"));
        }
        // A user other than root cannot write to a new volume without a group.
        if (claim && merged.getFsGroup() == null && (defaults || policy.securityContext() == null)) {
            merged.setFsGroup(IMAGE_ID);
            merged.setFsGroupChangePolicy(Objects.requireNonNullElse(pod.getFsGroupChangePolicy(), "OnRootMismatch"));
        }
        if (defaults && !allowsRoot()) {
            merged.setRunAsNonRoot(true);
            if (merged.getRunAsUser() == null) {
                merged.setRunAsUser(IMAGE_ID);
                merged.setRunAsGroup(Objects.requireNonNullElse(pod.getRunAsGroup(), IMAGE_ID));
            }
        }
        return merged;
    }

    SecurityContext container() {
        if (!defaults) {
            return container;
        }
        SecurityContextBuilder merged = new SecurityContextBuilder(container);
        if (container.getAllowPrivilegeEscalation() == null && !privileged()) {
            merged.withAllowPrivilegeEscalation(false);
        }
        if (!allowsRoot()
                && (container.getCapabilities() == null
                        || container.getCapabilities().getDrop().isEmpty())) {
            merged.editOrNewCapabilities().withDrop("ALL").endCapabilities();
        }
        return merged.build();
    }

    boolean readOnlyRoot() {
        return Objects.equals(container.getReadOnlyRootFilesystem(), true);
    }

    private boolean allowsRoot() {
        Long user = container.getRunAsUser() == null ? pod.getRunAsUser() : container.getRunAsUser();
        Boolean nonRoot = container.getRunAsNonRoot() == null ? pod.getRunAsNonRoot() : container.getRunAsNonRoot();
        return Objects.equals(user, 0L) || Objects.equals(nonRoot, false);
    }

    /** Kubernetes refuses these together with a ban on privilege escalation. */
    private boolean privileged() {
        return Objects.equals(container.getPrivileged(), true)
                || (container.getCapabilities() != null
                        && !Collections.disjoint(
                                container.getCapabilities().getAdd(), List.of("SYS_ADMIN", "CAP_SYS_ADMIN")));
    }
}
