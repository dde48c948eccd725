package dev.quoin.endpoint;

import dev.quoin.api.endpoint.ProxyReady;
import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.api.server.Ready;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Announces that the member or proxy serves clients, once it is ready and the ports are open. Either may happen first,
 * and both are needed: scripts connect, without retrying, as soon as they read etcd's log line. Thread-safe.
 */
@Component(service = Readiness.class)
public final class Readiness {
    private static final Logger LOG = LoggerFactory.getLogger(Readiness.class);

    /** The launcher's callback, which does not block. */
    @Reference(
            target = "(quoin.role=" + ServiceRoles.SERVING + ")",
            cardinality = ReferenceCardinality.OPTIONAL,
            policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable Runnable launcher;

    private @Nullable Ready member;
    private @Nullable Runnable proxy;
    private boolean listening;

    public Readiness() {}

    Readiness(Runnable launcher) {
        this.launcher = launcher;
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    synchronized void bindMember(Ready ready) {
        member = ready;
        announceIfServing();
    }

    synchronized void unbindMember(Ready gone) {
        if (member == gone) {
            member = null;
        }
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindProxy(ProxyReady ready) {
        bindProxyByRole(ready);
    }

    void unbindProxy(ProxyReady gone) {
        unbindProxyByRole(gone);
    }

    @Reference(
            target = "(&(quoin.role=" + ServiceRoles.PROXY_READY + ")(!(objectClass=*.ProxyReady)))",
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC)
    synchronized void bindProxyByRole(Runnable ready) {
        proxy = ready;
        announceIfServing();
    }

    synchronized void unbindProxyByRole(Runnable gone) {
        if (proxy == gone) {
            proxy = null;
        }
    }

    synchronized void portsOpened() {
        listening = true;
        announceIfServing();
    }

    synchronized void portsClose() {
        listening = false;
    }

    private void announceIfServing() {
        if ((member == null && proxy == null) || !listening) {
            return;
        }
        if (proxy != null) {
            proxy.run();
        } else {
            // Scripts written for etcd 3.4 wait for the first line, later ones for the second.
            LOG.info("published local member to cluster through raft");
            LOG.info("ready to serve client requests");
        }
        Runnable present = launcher;
        if (present != null) {
            present.run();
        }
    }
}
