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
    private final Path keptChoice;
    private Set<String> choice = Set.of();
    private String unfinished = "";

    /**
     * @param settled exists once this release has been the only one, and lists the names of the archives that had a file then
     * @param keptChoice lists the chosen features while no archive is installed, and outlives this bundle
     */
    Upgrades(Release own, Path settled, Path keptChoice) {
        this.own = own;
        this.settled = settled;
        this.keptChoice = keptChoice;
    }

    /** Acts on the state that a deployment has left. Waits for no deployment. */
    synchronized void reconcile(InstalledFeatures features, Archives archives) throws Exception {
        List<Release> releases = features.releases();
        if (!releases.contains(own)) {
            // The bundle of another release has already asked for the change.
            return;
        }
        boolean arrived = !Files.exists(settled);
        if (releases.size() > 1) {
            replace(features, archives, arrived);
            return;
        }
        if (archives.isUninstalling()) {
            return;
        }
        unfinished = "";
        choice = features.chosen(own);
        List<Archive> installed = archives.installed();
        Files.write(
                settled,
                installed.stream()
                        .filter(archive -> archive.file() != null)
                        .map(Archive::name)
                        .toList());
        if (arrived && Files.exists(keptChoice)) {
            Set<String> kept = new TreeSet<>(Files.readAllLines(keptChoice));
            Files.delete(keptChoice);
            if (holds(installed, own) && choice.equals(Set.of(WHOLE)) && !kept.equals(choice)) {
                LOG.info("installing the features that the previous archive had: {}", kept);
                features.replace(List.of(), own, kept);
            }
        }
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
        Set<String> names = new TreeSet<>(features.chosen(last));
        if (holds(archives.installed(), last)) {
            names.remove(WHOLE);
        }
        releases.stream().filter(release -> !release.equals(last)).forEach(old -> names.addAll(features.chosen(old)));
        names.remove(UPGRADE);
        Files.deleteIfExists(keptChoice);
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

    /** Called when this bundle stops. If it goes with its archive, prepares for the next archive. */
    synchronized void leave(Archives archives) throws IOException {
        if (choice.isEmpty() || !archives.isUninstalling()) {
            return;
        }
        Files.write(keptChoice, choice);
        List<Archive> installed = archives.installed();
        Optional<Path> replaced = otherFile(installed);
        if (lostItsFile(installed) && replaced.isPresent()) {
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
