package dev.quoin.karaf;

import dev.quoin.karaf.Archives.Archive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes the release that was installed last the only one, with the features that were chosen before. */
final class Upgrades {
    private static final Logger LOG = LoggerFactory.getLogger(Upgrades.class);

    /** The feature that a KAR file installs unasked. */
    private static final String WHOLE = "quoin";

    /** The feature of this bundle, on which all others depend. */
    private static final String UPGRADE = "quoin-upgrade";

    private final Release own;
    private final Path settled;
    private final Choice choice;
    private final InstalledBundles bundles;
    private String unfinished = "";

    /** @param settled exists once this release has been the only one, and lists the names of the archives that had a file then */
    Upgrades(Release own, Path settled, Choice choice, InstalledBundles bundles) {
        this.own = own;
        this.settled = settled;
        this.choice = choice;
        this.bundles = bundles;
    }

    /** Acts on the state that a deployment has left. Waits for no deployment. */
    synchronized void reconcile(InstalledFeatures features, Archives archives) throws Exception {
        List<Release> releases = features.releases();
        if (!releases.contains(own)) {
            // The bundle of another release has already asked for the change.
            return;
        }
        if (releases.size() > 1) {
            replace(features, archives, !Files.exists(settled));
            return;
        }
        if (bundles.areOfSeveralReleases()) {
            // The bundle of another release has asked for the change to this one, with the chosen features.
            bundles.hold();
            archives.markSeen(own);
            return;
        }
        if (archives.isUninstalling()) {
            return;
        }
        unfinished = "";
        Files.write(
                settled,
                archives.installed().stream()
                        .filter(archive -> archive.file() != null)
                        .map(Archive::name)
                        .toList());
        if (archives.hasNew(own) && restore(features)) {
            return;
        }
        choice.write(wanted(features, own));
        archives.markSeen(own);
    }

    /**
     * Repeats a request that was lost when Karaf stopped. Karaf saves a request's repositories at once, and its features only after
     * the deployment. Call it only while no deployment runs. Returns whether there was such a request.
     */
    synchronized boolean resume(InstalledFeatures features, Archives archives) throws Exception {
        List<Release> releases = features.releases();
        if (releases.size() != 1 || !features.hasAbandoned()) {
            return false;
        }
        Release last = releases.get(0);
        Set<String> names = asked(features, archives, last);
        names.addAll(features.abandoned());
        names.remove(UPGRADE);
        features.replace(List.of(), last, names);
        LOG.info("finishing the change to Quoin {}, with the features {}", last, names);
        return true;
    }

    /** The features of a release that has just arrived, without the one that its archive has installed. */
    private static Set<String> asked(InstalledFeatures features, Archives archives, Release release)
            throws IOException {
        Set<String> names = new TreeSet<>(features.chosen(release));
        if (holds(archives.installed(), release)) {
            names.remove(WHOLE);
        }
        return names;
    }

    /** Asks for the recorded features in place of the one that a new archive has installed. Returns whether they are yet to come. */
    private boolean restore(InstalledFeatures features) throws Exception {
        Set<String> unasked = Set.of(WHOLE);
        Optional<Set<String>> record = choice.read();
        if (record.isEmpty()) {
            return false;
        }
        Set<String> names = record.get();
        if (features.chosen(own).isEmpty() && !names.isEmpty()) {
            // Karaf first uninstalls all features of a release that it installs again.
            return true;
        }
        if (!features.chosen(own).equals(unasked) || names.equals(unasked)) {
            return false;
        }
        try {
            features.replace(List.of(), own, names);
        } catch (IOException refusal) {
            LOG.error("cannot install the chosen features, {}: {}", names, refusal.getMessage());
            return false;
        }
        LOG.info("installing the chosen features: {}", names);
        bundles.hold();
        return true;
    }

    /** The features to take to another release. {@code kar:install --no-start} installs the whole without the user wanting it. */
    private static Set<String> wanted(InstalledFeatures features, Release release) {
        Set<String> names = new TreeSet<>(features.chosen(release));
        if (!features.wasStarted(release, WHOLE)) {
            names.remove(WHOLE);
        }
        return names;
    }

    private void replace(InstalledFeatures features, Archives archives, boolean arrived) throws Exception {
        List<Release> releases = features.releases();
        Release other = releases.stream()
                .filter(release -> !release.equals(own))
                .findFirst()
                .orElseThrow();
        Release last = arrived ? own : other;
        Release previous = arrived ? other : own;
        // Karaf also installs parts of a release that nobody asked for, to satisfy a dependency without a version.
        boolean asked = !features.chosen(last).isEmpty();
        Set<String> names = asked(features, archives, last);
        releases.stream().filter(release -> !release.equals(last)).forEach(old -> names.addAll(wanted(features, old)));
        names.remove(UPGRADE);
        // The release that stays records its features anew.
        choice.forget();
        try {
            change(features, archives, asked ? last : previous, names);
        } catch (IOException | RuntimeException refusal) {
            LOG.error("cannot change from Quoin {} to {}: {}", previous, last, refusal.getMessage());
            change(features, archives, previous, features.chosen(previous));
        }
    }

    private void change(InstalledFeatures features, Archives archives, Release release, Set<String> names)
            throws Exception {
        List<Release> others = new ArrayList<>(features.releases());
        others.remove(release);
        features.replace(others, release, names);
        bundles.hold();
        archives.markSeen(release);
        LOG.info("Quoin {} replaces {}, with the features {}", release, others, names);
        unfinished = "Quoin " + release + " has not replaced " + others + " yet; to finish: feature:install --upgrade "
                + names.stream().map(name -> name + "/" + release).collect(Collectors.joining(" "));
        for (Archive archive : archives.installed()) {
            // Karaf would install a watched file again at its next start, unless its archive is still listed.
            if (others.contains(archive.release()) && archive.file() == null) {
                archives.uninstall(archive);
            }
        }
    }

    private static boolean holds(List<Archive> archives, Release release) {
        return archives.stream().anyMatch(archive -> archive.release().equals(release));
    }

    /**
     * The file that the user put in place of this release's while Karaf was stopped, and that Karaf skips because it knows
     * the name: the same file with other content, or the file of a replaced release if this one's is gone.
     */
    synchronized Optional<Path> skipped(Archives archives) throws IOException {
        List<String> hadFile = Files.exists(settled) ? Files.readAllLines(settled) : List.of();
        List<Archive> known = archives.installed().stream()
                .filter(archive -> hadFile.contains(archive.name()))
                .toList();
        for (Archive archive : known) {
            Path file = archive.file();
            if (file != null
                    && Archives.releaseIn(file)
                            .filter(in -> !in.equals(archive.release()))
                            .isPresent()) {
                return Optional.of(file);
            }
        }
        return lostItsFile(known) ? otherFile(known) : Optional.empty();
    }

    private boolean lostItsFile(List<Archive> archives) {
        return archives.stream().anyMatch(archive -> archive.release().equals(own) && archive.file() == null);
    }

    private Optional<Path> otherFile(List<Archive> archives) {
        return archives.stream()
                .filter(archive -> !archive.release().equals(own))
                .flatMap(archive -> Optional.ofNullable(archive.file()).stream())
                .findFirst();
    }

    /**
     * Called when this release's repository or bundle goes. If it goes with its archive, has Karaf install another file next: one of
     * the same release, or else of a replaced one.
     */
    synchronized void goBack(Archives archives) throws IOException {
        List<Archive> installed = archives.installed();
        Optional<Path> replaced = installed.stream()
                .filter(archive -> archive.release().equals(own))
                .flatMap(archive -> Stream.ofNullable(archive.file()))
                .findFirst()
                .or(() -> otherFile(installed));
        if (lostItsFile(installed) && replaced.isPresent() && archives.isUninstalling()) {
            LOG.info("going back to {}", replaced.get());
            // Karaf installs a watched file again when its time changes.
            Files.setLastModifiedTime(replaced.get(), FileTime.from(Instant.now()));
        }
    }

    /** A sentence, with its command, for each thing that the user must do to finish an upgrade. */
    synchronized List<String> problems(Archives archives) throws IOException {
        if (!unfinished.isEmpty()) {
            return List.of(unfinished);
        }
        return archives.installed().stream()
                .filter(archive -> !archive.release().equals(own))
                .map(archive -> "the archive of Quoin " + archive.release() + " is not in use; to remove it: "
                        + (archive.file() == null ? "kar:uninstall " + archive.name() : "rm " + archive.file()))
                .toList();
    }
}
