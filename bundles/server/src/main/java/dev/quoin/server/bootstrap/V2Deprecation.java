package dev.quoin.server.bootstrap;

import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.api.v2store.V2Stores;
import dev.quoin.server.apply.V2Operations;
import dev.quoin.server.membership.Version;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code --v2-deprecation}: from the stage {@code write-only} on, a member does not start while it holds v2 data. */
public final class V2Deprecation {

    private static final Logger LOG = LoggerFactory.getLogger(V2Deprecation.class);

    private static final String NOT_YET = "not-yet";
    private static final String SKIP_CHECK = "write-only-skip-check";

    private V2Deprecation() {}

    /**
     * Checks the tree as it is after the committed entries.
     *
     * @param given the flag's value, empty for the level's default
     * @param cluster the version that the cluster has reached
     */
    public static void check(
            String given, CompatibilityLevel level, Optional<Version> cluster, Booted booted, V2Stores trees)
            throws IOException, BootException {
        boolean removed = level.atLeast(CompatibilityLevel.V3_6);
        String stage = removed && !given.equals(SKIP_CHECK) ? "write-only" : given;
        if (stage.isEmpty() || stage.equals(NOT_YET) || !holdsData(committed(booted, trees))) {
            return;
        }
        // Past 3.6 the data cannot be read or deleted any more, so a refusal would leave no way forward.
        boolean tooLate = cluster.filter(version -> version.minor() >= 6).isPresent();
        if (stage.equals(SKIP_CHECK) || tooLate) {
            LOG.atWarn().addKeyValue("v2-deprecation", stage).log("the v2 store holds data that is no longer served");
            return;
        }
        throw new BootException("detected disallowed custom content in v2store for stage --v2-deprecation=" + stage
                + "; start at level 3.5 or below with --enable-v2 and delete the v2 keys, users and roles,"
                + " or set --v2-deprecation=" + SKIP_CHECK + " to start without access to them");
    }

    private static V2Store committed(Booted booted, V2Stores trees) throws IOException {
        V2Store copy = trees.copy(booted.tree());
        V2Operations.replay(
                copy,
                booted.entries().stream()
                        .filter(entry -> entry.index() > booted.snapshot().index()
                                && entry.index() <= booted.hardState().commit())
                        .toList(),
                booted.earlierReleaseUntil());
        return copy;
    }

    private static boolean holdsData(V2Store tree) {
        return Stream.of("/1", "/2/users", "/2/roles").anyMatch(directory -> hasChildren(tree, directory));
    }

    private static boolean hasChildren(V2Store tree, String directory) {
        try {
            return !tree.get(directory, false, false).node().nodes().isEmpty();
        } catch (V2Exception missing) {
            return false;
        }
    }
}
