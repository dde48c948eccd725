package dev.quoin.archiver.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Strings;
import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import dev.quoin.rpc.archive.LogPoint;
import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The one file of an archive that changes: whose it is, and how far it is known to reach.
 *
 * @param archive the ID in the names of its files; empty in format 1
 * @param index with {@code term} and {@code requestId}, the last entry that was stored when this was written
 * @param completeUntil no entry after that one was committed before this time
 * @param keptFrom the oldest base is of this time or before it; 0 before there is one
 */
public record Manifest(
        int format,
        String archive,
        String clusterId,
        long index,
        long term,
        long requestId,
        long completeUntil,
        long keptFrom,
        @Nullable Hash hash) {

    private static final int FORMAT = 2;
    public static final String NAME = "archive.json";
    private static final int BYTES_MAX = 1 << 16;
    private static final Gson GSON = new Gson();

    /**
     * What a member answered to {@code HashKV}.
     *
     * @param base the index of a base snapshot that was taken before
     */
    public record Hash(long base, long revision, long compactRevision, long value) {}

    public Manifest {
        // Gson passes null for a field that is missing.
        archive = Strings.nullToEmpty(archive);
    }

    /** The manifest of an archive that ends with an entry. One that has no ID stays in format 1. */
    public static Manifest of(
            String archive, long clusterId, LogPoint last, long completeUntil, long keptFrom, @Nullable Hash hash) {
        return new Manifest(
                archive.isEmpty() ? 1 : FORMAT,
                archive,
                Long.toHexString(clusterId),
                last.getIndex(),
                last.getTerm(),
                last.getRequestId(),
                completeUntil,
                keptFrom,
                hash);
    }

    /** An ID for a new archive. */
    public static String newArchive() {
        return HexFormat.of().toHexDigits(new SecureRandom().nextInt());
    }

    /** Empty if there is none. */
    public static Optional<Manifest> read(ArchiveStore store) throws IOException {
        try (InputStream in = store.get(NAME)) {
            String text = new String(in.readNBytes(BYTES_MAX), UTF_8);
            Manifest manifest = GSON.fromJson(text, Manifest.class);
            if (manifest != null && manifest.format > FORMAT) {
                throw new RefusedException(
                        "the archive has format " + manifest.format + "; use a later release of Quoin");
            }
            if (manifest == null
                    || manifest.format < 1
                    || !manifest.archive.matches("([0-9a-f]{8})?")
                    || !String.valueOf(manifest.clusterId).matches("[0-9a-f]{1,16}")) {
                throw new JsonParseException("it has no format or cluster ID");
            }
            return Optional.of(manifest);
        } catch (FileNotFoundException e) {
            return Optional.empty();
        } catch (JsonParseException e) {
            throw new RefusedException(NAME + " is damaged; delete it, and the other files can still be restored");
        }
    }

    public void write(ArchiveStore store) throws IOException {
        byte[] bytes = (GSON.toJson(this) + "\n").getBytes(UTF_8);
        store.put(NAME, new ByteArrayInputStream(bytes), bytes.length);
    }

    public LogPoint last() {
        return LogPoint.newBuilder()
                .setIndex(index)
                .setTerm(term)
                .setRequestId(requestId)
                .build();
    }
}
