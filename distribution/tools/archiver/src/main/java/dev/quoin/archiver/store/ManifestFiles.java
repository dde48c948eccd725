package dev.quoin.archiver.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds an archive's current manifest among {@link Manifest#NAME} and the numbered manifests that follow it in a bucket. */
public final class ManifestFiles {
    private static final String PREFIX = "manifest-";
    private static final Pattern NUMBERED = Pattern.compile(PREFIX + "(\\d{18})\\.json");
    private static final int BYTES_MAX = 1 << 24;

    /** This many of the newest numbered manifests are kept, and are tried in turn if one is damaged. */
    private static final int KEPT = 3;

    /**
     * The current manifest, and what a writer needs to store the next one.
     *
     * @param version the version of {@link Manifest#NAME}, for {@link ArchiveStore#replace}
     * @param upgraded whether {@link Manifest#NAME} exists and announces numbered manifests
     * @param number the highest number of a manifest file, or 0 if there is none
     */
    public record Stored(Manifest manifest, String version, boolean upgraded, long number) {
        /** Describes a manifest that is not stored yet. */
        public Stored(Manifest manifest) {
            this(manifest, ArchiveStore.NO_VERSION, false, 0);
        }
    }

    /** The content of a manifest file, and its version. */
    public record Text(String json, String version) {}

    private ManifestFiles() {}

    public static String name(long number) {
        return String.format(Locale.ROOT, "%s%018d.json", PREFIX, number);
    }

    /** Returns empty if the archive has no manifest. */
    public static Optional<Stored> read(ArchiveStore store) throws IOException {
        Text text = text(store, Manifest.NAME).orElse(null);
        Manifest first = text == null ? null : Manifest.decode(text.json()).orElse(null);
        List<Long> numbers = numbers(store);
        Manifest newest = newestIntact(store, numbers);
        Manifest current = newest != null && (first == null || follows(newest, first)) ? newest : first;
        if (current == null) {
            if (text != null) {
                throw damaged(Manifest.NAME);
            }
            return Optional.empty();
        }
        return Optional.of(new Stored(
                current,
                text == null ? ArchiveStore.NO_VERSION : text.version(),
                first != null && first.numbered(),
                numbers.isEmpty() ? 0 : numbers.get(0)));
    }

    /** The numbered manifests are outdated in a copy of a bucket that was continued as a directory. */
    private static boolean follows(Manifest numbered, Manifest first) {
        int order = Integer.compare(numbered.writer().number(), first.writer().number());
        return numbered.archive().equals(first.archive()) && (order > 0 || (order == 0 && first.numbered()));
    }

    private static @Nullable Manifest newestIntact(ArchiveStore store, List<Long> numbers) throws IOException {
        if (numbers.isEmpty()) {
            return null;
        }
        for (long number : numbers.subList(0, Math.min(KEPT, numbers.size()))) {
            Text text = text(store, name(number))
                    .orElseThrow(
                            () -> new IOException(name(number) + " was deleted while the archive was read; try again"));
            Optional<Manifest> manifest = Manifest.decode(text.json());
            if (manifest.isPresent()) {
                return manifest.get();
            }
        }
        throw damaged(name(numbers.get(0)));
    }

    private static RefusedException damaged(String name) {
        return new MissingDataException(name + " is damaged; delete it, and the other files can still be restored");
    }

    /** Returns empty if there is no such file. */
    public static Optional<Text> text(ArchiveStore store, String name) throws IOException {
        try {
            ArchiveStore.Versioned file = store.getVersioned(name);
            try (InputStream in = file.content()) {
                return Optional.of(new Text(new String(in.readNBytes(BYTES_MAX), UTF_8), file.version()));
            }
        } catch (FileNotFoundException e) {
            return Optional.empty();
        }
    }

    /** Returns the highest number of a manifest file, or 0 if there is none. */
    public static long highest(ArchiveStore store) throws IOException {
        return numbers(store).stream().findFirst().orElse(0L);
    }

    /**
     * Deletes all but the newest numbered manifests. It goes from the oldest to the newest and stops at a failure: a writer that
     * still finds its own manifest relies on no later one having been deleted.
     */
    public static void deleteOutdated(ArchiveStore store) throws IOException {
        List<Long> numbers = numbers(store);
        for (int i = numbers.size() - 1; i >= KEPT; i--) {
            store.delete(name(numbers.get(i)));
        }
    }

    /** Lists the numbers of the manifest files, highest first. */
    private static List<Long> numbers(ArchiveStore store) throws IOException {
        List<Long> numbers = new ArrayList<>();
        store.list(PREFIX, name -> {
            Matcher parts = NUMBERED.matcher(name);
            if (parts.matches()) {
                numbers.add(Long.parseLong(parts.group(1)));
            }
        });
        numbers.sort(Comparator.reverseOrder());
        return numbers;
    }
}
