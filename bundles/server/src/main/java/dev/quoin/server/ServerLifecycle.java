package dev.quoin.server;

import dev.quoin.api.backend.CorruptRecordException;
import dev.quoin.api.backend.DamagedStoreException;
import dev.quoin.os.FailureText;
import dev.quoin.server.admission.AutomaticMembership;
import dev.quoin.server.admission.ClusterSearch;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.bootstrap.Booted;
import dev.quoin.server.bootstrap.Bootstrap;
import dev.quoin.server.bootstrap.ListedPlace;
import dev.quoin.server.bootstrap.StateChecks;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.membership.EtcdRelease;
import dev.quoin.server.snapshot.Checkpoints;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The blocking steps before an {@link EtcdServer} is built and before it is closed. */
final class ServerLifecycle {

    private static final Logger LOG = LoggerFactory.getLogger(EtcdServer.class);

    private ServerLifecycle() {}

    /** Does what precedes {@link #open}, and returns the search whose result that needs, if any. */
    static Optional<ClusterSearch> prepare(MemberOptions options, MemberDependencies dependencies)
            throws IOException, BootException {
        Checkpoints checkpoints = new Checkpoints(options.directory(), dependencies.disk(), dependencies.images());
        return AutomaticMembership.prepare(
                new Bootstrap(options, dependencies, checkpoints, () -> false), options, dependencies);
    }

    /**
     * Opens the directory, rebuilding what is damaged. Blocks as long as that takes; needs no framework.
     *
     * @param found the result of the search, if {@link #prepare} has returned one
     * @param closing whether the result is no longer wanted
     */
    static EtcdServer open(
            MemberOptions options,
            MemberDependencies dependencies,
            MemberEvents.Observer observer,
            BooleanSupplier closing,
            @Nullable ListedPlace found)
            throws IOException, BootException {
        return open(options, dependencies, observer, closing, found, damage -> {});
    }

    /** Throws if what looks like a damaged store must not be rebuilt. */
    interface RepairCheck {
        void allow(String damage) throws BootException;
    }

    static EtcdServer open(
            MemberOptions options,
            MemberDependencies dependencies,
            MemberEvents.Observer observer,
            BooleanSupplier closing,
            @Nullable ListedPlace found,
            RepairCheck repair)
            throws IOException, BootException {
        Checkpoints checkpoints = new Checkpoints(options.directory(), dependencies.disk(), dependencies.images());
        Bootstrap bootstrap = new Bootstrap(options, dependencies, checkpoints, closing);
        try {
            return build(options, dependencies, bootstrap.boot(found), checkpoints, observer);
        } catch (DamagedStoreException | CorruptRecordException e) {
            if (closing.getAsBoolean()) {
                throw e;
            }
            repair.allow(FailureText.of(e));
            LOG.error("the backend is damaged; the member rebuilds it from its checkpoint and its log", e);
            return build(options, dependencies, bootstrap.bootWithoutBackend(), checkpoints, observer);
        }
    }

    private static EtcdServer build(
            MemberOptions options,
            MemberDependencies dependencies,
            Booted booted,
            Checkpoints checkpoints,
            MemberEvents.Observer observer)
            throws IOException, BootException {
        try {
            Booted start = new ForcedStart(options, dependencies, checkpoints).complete(booted);
            EtcdRelease release = start.release(options);
            StateChecks checks = new StateChecks(options, release, dependencies);
            observer.identified(
                    release,
                    start.clusterVersion()
                            .map(version -> version.cluster().toString())
                            .orElse(""));
            return new EtcdServer(options, dependencies, start, release, checks, checkpoints, observer);
        } catch (IOException | BootException | RuntimeException | LinkageError e) {
            try (booted) {
                throw e;
            }
        }
    }

    /** Transfers the leadership of a member that is about to stop, and waits a limited time for that. */
    static void transferLeadership(EtcdServer leader) {
        CountDownLatch done = new CountDownLatch(1);
        leader.transferLeadership(done::countDown);
        try {
            if (!done.await(leader.transferMillisMax(), TimeUnit.MILLISECONDS)) {
                LOG.warn("leadership transfer failed: no other member has taken over");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
