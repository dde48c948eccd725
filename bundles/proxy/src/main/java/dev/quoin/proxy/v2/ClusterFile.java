package dev.quoin.proxy.v2;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quoin.common.file.AtomicFile;
import dev.quoin.os.FailureText;
import dev.quoin.os.FileModes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** {@code <data-dir>/proxy/cluster}, in etcd's format: <code>{"PeerURLs":[...]}</code>. */
final class ClusterFile {
    private static final String FIELD = "PeerURLs";
    private static final int BYTES_MAX = 1 << 20;

    private final Path file;

    private ClusterFile(Path file) {
        this.file = file;
    }

    static ClusterFile in(Path dataDirectory) throws IOException {
        Path directory = dataDirectory.resolve("proxy");
        try {
            Files.createDirectories(directory, FileModes.ownerOnlyDirectory(directory));
        } catch (IOException e) {
            throw new IOException(
                    "cannot create the proxy's directory " + directory + ": " + FailureText.of(e, directory), e);
        }
        return new ClusterFile(directory.resolve("cluster"));
    }

    Optional<List<String>> read() throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            JsonObject saved = JsonParser.parseString(new String(in.readNBytes(BYTES_MAX), UTF_8))
                    .getAsJsonObject();
            return Optional.of(strings(saved.get(FIELD))).filter(urls -> !urls.isEmpty());
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException | RuntimeException e) {
            throw new IOException(
                    "cannot read " + file + ": " + FailureText.of(e, file)
                            + "; delete it to start from --initial-cluster again",
                    e);
        }
    }

    void write(List<String> peerUrls) throws IOException {
        byte[] content = json(FIELD, peerUrls).getBytes(UTF_8);
        AtomicFile.write(
                file,
                file.resolveSibling("cluster.bak"),
                out -> Channels.newOutputStream(out).write(content));
    }

    /** An object with one list of strings. */
    static String json(String field, List<String> values) {
        JsonArray array = new JsonArray();
        values.forEach(array::add);
        JsonObject object = new JsonObject();
        object.add(field, array);
        return object.toString();
    }

    /** Go writes an empty list as null, or leaves it out. */
    static List<String> strings(@Nullable JsonElement array) {
        return array == null || array.isJsonNull()
                ? List.of()
                : array.getAsJsonArray().asList().stream()
                        .map(JsonElement::getAsString)
                        .toList();
    }
}
