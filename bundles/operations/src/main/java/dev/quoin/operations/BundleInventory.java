package dev.quoin.operations;

import dev.quoin.api.status.Problem;
import dev.quoin.api.status.StatusSource;
import dev.quoin.operations.bundles.Components;
import dev.quoin.operations.bundles.InstalledBundles;
import dev.quoin.operations.work.AddedBundles;
import dev.quoin.operations.work.Overrides;
import dev.quoin.operations.work.PluginCalls;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.framework.Bundle;
import org.osgi.framework.Version;

/**
 * Reports this member's bundles for the comparison with other members. The same jar gives the same text on each.
 *
 * <p>A bundle that was added or updated is shown with the first twelve digits of its jar's SHA-256. An unchanged bundle
 * of the release is shown as {@code standard}.
 */
final class BundleInventory implements StatusSource {
    private static final int HASH_BYTES = 6;

    private final InstalledBundles bundles;
    private final Components components;
    private final AddedBundles added;
    private final Overrides overrides;
    private final Version release;
    private final PluginCalls calls;

    private record Hashed(List<Object> stamp, String hash) {}

    /** By bundle ID. Guarded by this. */
    private final Map<Long, Hashed> hashes = new HashMap<>();

    BundleInventory(
            InstalledBundles bundles,
            Components components,
            AddedBundles added,
            Overrides overrides,
            Version release,
            PluginCalls calls) {
        this.calls = calls;
        this.bundles = bundles;
        this.components = components;
        this.added = added;
        this.overrides = overrides;
        this.release = release;
    }

    @Override
    public synchronized Map<String, Map<String, String>> sections() {
        List<Bundle> all = bundles.list(true);
        hashes.keySet().retainAll(all.stream().map(Bundle::getBundleId).toList());
        Map<String, String> entries = new HashMap<>();
        for (Bundle bundle : all) {
            origin(bundle)
                    .ifPresent(origin -> entries.merge(
                            InstalledBundles.name(bundle), origin + state(bundle), (one, other) -> one + "; " + other));
        }
        return Map.of("bundles", entries);
    }

    @Override
    public List<Problem> problems() {
        return calls.failures().stream().map(Problem.Code.BUNDLES::with).toList();
    }

    @Override
    public List<String> notes() {
        return added.isUsed()
                ? List.of()
                : List.of("its OSGi host, such as Karaf, manages its bundles, so they are shown without their hashes");
    }

    /** Empty for an unchanged library, and for a host's bundle that has nothing to do with Quoin. */
    private Optional<String> origin(Bundle bundle) {
        Optional<Path> update = overrides.of(bundle);
        String version = bundle.getVersion().toString();
        if (added.contains(bundle)) {
            return Optional.of(version + " added"
                    + hash(bundle, update.orElseGet(() -> Path.of(URI.create(bundle.getLocation())))));
        } else if (update.isPresent()) {
            return Optional.of(version + " updated" + hash(bundle, update.get()));
        } else if (!InstalledBundles.isOurs(bundle)) {
            return InstalledBundles.isPlugin(bundle) ? Optional.of(version) : Optional.empty();
        }
        return InstalledBundles.shortName(bundle).startsWith("lib.")
                ? Optional.empty()
                : Optional.of(bundle.getVersion().equals(release) ? "standard" : version);
    }

    private String state(Bundle bundle) {
        if (bundle.getState() == Bundle.ACTIVE || bundle.getState() == Bundle.STARTING) {
            return InstalledBundles.isPlugin(bundle)
                            && !components.awaited(bundle).isEmpty()
                    ? ", waiting"
                    : "";
        }
        return InstalledBundles.isFragment(bundle) ? "" : ", stopped";
    }

    /** The start of the jar's SHA-256, or the empty string while the jar is not in its place, as during an install. */
    private String hash(Bundle bundle, Path jar) {
        try {
            List<Object> stamp =
                    List.of(jar, Files.getLastModifiedTime(jar), Files.size(jar), bundle.getLastModified());
            Hashed known = hashes.get(bundle.getBundleId());
            if (known == null || !known.stamp.equals(stamp)) {
                MessageDigest digest = MessageDigest.getInstance("SHA-256");
                try (InputStream in = new DigestInputStream(Files.newInputStream(jar), digest)) {
                    in.transferTo(OutputStream.nullOutputStream());
                }
                known = new Hashed(stamp, HexFormat.of().formatHex(digest.digest(), 0, HASH_BYTES));
                hashes.put(bundle.getBundleId(), known);
            }
            return " " + known.hash;
        } catch (IOException e) {
            return "";
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }
}
