package dev.quoin.server;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.EngineMissingException;
import dev.quoin.api.backend.StoreInUseException;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.bootstrap.Booted;
import dev.quoin.server.bootstrap.Bootstrap;
import dev.quoin.server.bootstrap.RemoteCluster;
import dev.quoin.server.bootstrap.V2Deprecation;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.membership.EtcdRelease;
import dev.quoin.server.membership.InvalidDowngradeException;
import dev.quoin.server.membership.Version;
import dev.quoin.server.membership.VersionState;
import dev.quoin.server.snapshot.Checkpoints;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** From options and parts to a member that can be started. Blocks as long as opening takes; needs no framework. */
record MemberOpening(MemberOptions options, MemberDependencies parts, MemberEvents.Observer observer) {

    private static final Logger LOG = LoggerFactory.getLogger(MemberOpening.class);

    /**
     * Opens the directory, rebuilding what is damaged.
     *
     * @param closing whether the result is no longer wanted
     */
    EtcdServer open(BooleanSupplier closing) throws IOException, BootException {
        Checkpoints checkpoints = new Checkpoints(options.directory(), parts.disk(), parts.images());
        Bootstrap bootstrap = new Bootstrap(options, parts, checkpoints, closing);
        try {
            return build(bootstrap.boot(), checkpoints);
        } catch (EngineMissingException | StoreInUseException e) {
            throw e;
        } catch (BackendException e) {
            if (closing.getAsBoolean()) {
                throw e;
            }
            LOG.atError()
                    .setCause(e)
                    .log("the backend is damaged; the member rebuilds it from its checkpoint and its log");
            return build(bootstrap.bootWithoutBackend(), checkpoints);
        }
    }

    private EtcdServer build(Booted booted, Checkpoints checkpoints) throws IOException, BootException {
        try {
            return new EtcdServer(options, parts, booted, release(booted), checkpoints, observer);
        } catch (IOException | BootException | RuntimeException | LinkageError e) {
            booted.log().close();
            booted.store().close();
            throw e;
        }
    }

    /**
     * The level asked for, which the cluster's version must allow, or else the version of the cluster, of the directory or
     * the one that is being joined, or else 3.5.
     */
    private EtcdRelease release(Booted booted) throws IOException, BootException {
        Optional<Version> stored = VersionState.storedVersion(booted.store());
        Optional<Version> joined = Optional.ofNullable(booted.remote()).flatMap(RemoteCluster::version);
        EtcdRelease release = options.requestedRelease()
                .or(() -> stored.or(() -> joined).flatMap(version -> EtcdRelease.of(version.toString())))
                .orElse(EtcdRelease.V3_5);
        try {
            VersionState.checkStored(booted.store(), release);
        } catch (InvalidDowngradeException e) {
            throw new BootException(String.valueOf(e.getMessage()), e);
        }
        V2Deprecation.check(options.v2Deprecation(), release.level(), stored, booted, parts.v2stores());
        observer.identified(
                release,
                stored.or(() -> joined)
                        .map(version -> version.cluster().toString())
                        .orElse(""));
        return release;
    }
}
