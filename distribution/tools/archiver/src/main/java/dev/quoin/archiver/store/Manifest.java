package dev.quoin.archiver.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import dev.quoin.rpc.archive.LogPoint;
import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The one file of an archive that changes: whose it is, and how far it is known to reach.
 *
 * @param index with {@code term} and {@code requestId}, the last entry that was stored when this was written
 * @param completeUntil no entry after that one was committed before this time
 */
public record Manifest(
        int format,
        String clusterId,
        long index,
        long term,
        long requestId,
        long completeUntil,
        @Nullable Hash hash) {

    public static final int FORMAT = 1;
    public static final String NAME = "archive.json";
    private static final int BYTES_MAX = 1 << 16;
    private static final Gson GSON = new Gson();

    /**
     * What a member answered to {@code HashKV}.
     *
     * @param base the index of a base snapshot that was taken before
     */
    public record Hash(long base, long revision, long compactRevision, long value) {}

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
