package dev.quoin.launcher.framework;

import dev.quoin.launcher.flags.LaunchLog;
import dev.quoin.launcher.flags.Refusal;
import dev.quoin.lib.log.LogLevel;
import dev.quoin.settings.flags.Flag;
import dev.quoin.settings.flags.FlagTable;
import dev.quoin.settings.flags.KeyNames;
import dev.quoin.settings.flags.Protections;
import dev.quoin.settings.flags.TrailingComment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.SynchronousBundleListener;

/**
 * Keeps Config Admin in step with the {@link ConfigurationFiles} while a member runs. It polls, because file system events miss
 * network file systems and the symbolic links of a Kubernetes volume. A file that cannot be read keeps its last configuration.
 */
public final class ConfigurationWatcher {
    private static final long POLL_MILLIS = 1_000;

    /** Receives the changes. */
    interface Target {
        void write(Map<String, Map<String, Object>> configurations) throws Refusal;

        /** Deletes a configuration, unless it no longer has these properties because something else has replaced it. */
        void delete(String pid, Map<String, Object> properties) throws Refusal;
    }

    private final Path directory;
    private final Map<String, Map<String, Object>> ofFlags;
    private final LaunchLog log;

    // Guarded by this.
    private final Map<String, Map<String, Object>> applied = new TreeMap<>();
    private Map<String, Map<String, Object>> previous = Map.of();
    private Set<String> logged = Set.of();
    private Set<Path> ignored = Set.of();

    public ConfigurationWatcher(Path directory, Map<String, Map<String, Object>> ofFlags, LaunchLog log) {
        this.directory = directory;
        this.ofFlags = ofFlags;
        this.log = log;
    }

    /** Returns the configurations of the flags and of the files by PID, for the start. An unreadable file is refused. */
    public synchronized Map<String, Map<String, Object>> initial() throws Refusal {
        List<Refusal> failures = new ArrayList<>();
        previous = read(failures);
        if (!failures.isEmpty()) {
            throw failures.get(0);
        }
        for (Path file : ignored) {
            refuseProtections(file);
        }
        applied.putAll(previous);
        applied.forEach(this::warnOfComments);
        Map<String, Map<String, Object>> all = new TreeMap<>(ofFlags);
        all.putAll(applied);
        return all;
    }

    /** A file whose settings are flags is ignored, which must not cost a protection. */
    private static void refuseProtections(Path file) throws Refusal {
        FlagTable table = FlagTable.load();
        for (Map.Entry<String, Object> line : ConfigurationFiles.read(file).entrySet()) {
            Flag flag = KeyNames.resembled(table, line.getKey()).orElse(null);
            if (flag != null && Protections.asksInText(flag, line.getValue().toString())) {
                throw new Refusal(
                        Refusal.Form.FATAL,
                        line.getKey() + " in " + file + " has no effect; remove it, and give the flag --"
                                + flag.name());
            }
        }
    }

    /** Follows the files until the framework stops. */
    public void start(BundleContext context) {
        Target target = new ConfigurationWriter(context);
        Bundle framework = context.getBundle();
        // A bundle that is installed right after its file was written must start with that configuration.
        context.addBundleListener((SynchronousBundleListener) event -> {
            if (event.getType() == BundleEvent.INSTALLED) {
                scan(target, true);
            }
        });
        Thread thread = new Thread(
                () -> {
                    while (framework.getState() == Bundle.ACTIVE) {
                        scan(target, false);
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
                    }
                },
                "quoin-configuration-files");
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * Applies each change that the previous scan saw too, so that a file is not taken while an editor replaces it.
     *
     * @param atOnce whether to take new and changed files at first sight
     */
    synchronized void scan(Target target, boolean atOnce) {
        List<Refusal> failures = new ArrayList<>();
        Map<String, Map<String, Object>> found = read(failures);
        Set<String> pids = new TreeSet<>(applied.keySet());
        pids.addAll(found.keySet());
        for (String pid : pids) {
            Map<String, Object> properties = found.get(pid);
            if (Objects.equals(properties, previous.get(pid)) || (atOnce && properties != null)) {
                try {
                    apply(target, pid, properties);
                } catch (Refusal refusal) {
                    failures.add(refusal);
                }
            }
        }
        previous = found;
        Set<String> reasons = failures.stream().map(Refusal::reason).collect(Collectors.toSet());
        reasons.stream()
                .filter(reason -> !logged.contains(reason))
                .forEach(reason -> log.write(
                        LogLevel.WARN,
                        "failed to reload a configuration file; keeping the current configuration",
                        "error",
                        reason));
        logged = reasons;
    }

    private void apply(Target target, String pid, @Nullable Map<String, Object> properties) throws Refusal {
        Map<String, Object> before = applied.get(pid);
        if (properties != null && !properties.equals(before)) {
            target.write(Map.of(pid, properties));
            applied.put(pid, properties);
            log.write(LogLevel.INFO, "loaded a changed configuration file", "pid", pid);
            warnOfComments(pid, properties);
        } else if (properties == null && before != null) {
            target.delete(pid, before);
            applied.remove(pid);
            log.write(LogLevel.INFO, "a configuration file was deleted", "pid", pid);
        }
    }

    /** Names only the keys, because a value may be a secret. */
    private void warnOfComments(String pid, Map<String, Object> properties) {
        List<String> keys = properties.entrySet().stream()
                .filter(property -> TrailingComment.isIn(property.getValue().toString()))
                .map(Map.Entry::getKey)
                .toList();
        if (!keys.isEmpty()) {
            log.write(LogLevel.WARN, TrailingComment.ADVICE, "pid", pid, "keys", keys);
        }
    }

    /** Reads all files. The applied configuration stands in for what cannot be read, also if the whole directory is gone. */
    private Map<String, Map<String, Object>> read(List<Refusal> failures) {
        Map<String, Path> files;
        try {
            files = applied.isEmpty() && !Files.isDirectory(directory) ? Map.of() : ConfigurationFiles.list(directory);
        } catch (Refusal refusal) {
            failures.add(refusal);
            return Map.copyOf(applied);
        }
        Map<String, Map<String, Object>> found = new TreeMap<>(applied);
        found.keySet().retainAll(files.keySet());
        Set<Path> skipped = new TreeSet<>();
        files.forEach((pid, file) -> {
            if (ConfigurationFiles.isSetByFlags(pid) || ofFlags.containsKey(pid)) {
                skipped.add(file);
                return;
            }
            try {
                found.put(pid, ConfigurationFiles.read(file));
            } catch (Refusal refusal) {
                failures.add(refusal);
            }
        });
        skipped.stream()
                .filter(file -> !ignored.contains(file))
                .forEach(file ->
                        log.write(LogLevel.WARN, "ignored a file whose settings are flags", "path", file.toString()));
        ignored = skipped;
        return found;
    }
}
