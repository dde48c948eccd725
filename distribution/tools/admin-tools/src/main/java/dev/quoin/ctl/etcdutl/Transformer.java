package dev.quoin.ctl.etcdutl;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.quoin.api.v2store.V2Node;
import dev.quoin.ctl.CommandException;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Converts v2 nodes to v3 keys, one to one or through the user's program. */
final class Transformer {
    private static final int MESSAGE_BYTES_MAX = 256 << 20;

    private Transformer() {}

    static List<KeyValue> standard(List<V2Node> nodes) {
        return nodes.stream()
                .filter(node -> !node.directory())
                .map(node -> KeyValue.newBuilder()
                        .setKey(bytes(key(node)))
                        .setValue(bytes(Objects.requireNonNullElse(node.value(), "")))
                        .setCreateRevision(node.createdIndex())
                        .setModRevision(node.modifiedIndex())
                        .setVersion(1)
                        .build())
                .toList();
    }

    static List<KeyValue> run(String program, List<V2Node> nodes) throws IOException, CommandException {
        Process process = new ProcessBuilder(program)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (InputStream output = process.getInputStream()) {
            CompletableFuture<Boolean> fed = CompletableFuture.supplyAsync(
                    () -> feed(process, nodes), task -> new Thread(task, "transformer-input").start());
            List<KeyValue> pairs = read(output);
            int status = process.onExit().join().exitValue();
            if (status != 0) {
                throw new CommandException("exit status " + status);
            }
            if (!fed.join()) {
                throw new CommandException("the transformer ended before it had read all keys; nothing was changed");
            }
            return pairs;
        } finally {
            process.destroy();
        }
    }

    private static boolean feed(Process process, List<V2Node> nodes) {
        try (OutputStream input = process.getOutputStream()) {
            for (V2Node node : nodes) {
                input.write(json(node).toString().getBytes(UTF_8));
            }
            return true;
        } catch (IOException closed) {
            return false;
        }
    }

    private static List<KeyValue> read(InputStream output) throws IOException {
        List<KeyValue> pairs = new ArrayList<>();
        for (byte[] head = output.readNBytes(Long.BYTES); head.length > 0; head = output.readNBytes(Long.BYTES)) {
            long length = head.length < Long.BYTES
                    ? -1
                    : ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN).getLong();
            byte[] message = length < 0 || length > MESSAGE_BYTES_MAX ? null : output.readNBytes((int) length);
            if (message == null || message.length != length) {
                throw new IOException("the transformer must write KeyValue messages of at most 256 MiB, each after"
                        + " its length in 8 bytes, little-endian; nothing was changed");
            }
            pairs.add(KeyValue.parseFrom(message));
        }
        return pairs;
    }

    private static JsonObject json(V2Node node) {
        JsonObject json = new JsonObject();
        json.addProperty("key", key(node));
        if (node.directory()) {
            json.addProperty("dir", true);
        } else {
            json.addProperty("value", node.value());
        }
        if (node.expirationNanos() != 0) {
            json.addProperty(
                    "expiration",
                    Instant.EPOCH.plusNanos(node.expirationNanos()).toString());
            json.addProperty("ttl", node.ttlSeconds());
        }
        if (node.modifiedIndex() != 0) {
            json.addProperty("modifiedIndex", node.modifiedIndex());
            json.addProperty("createdIndex", node.createdIndex());
        }
        return json;
    }

    /** Without the store's root directory, {@code /1}. */
    private static String key(V2Node node) {
        return node.key().length() == 2 ? "/" : node.key().substring(2);
    }

    /** The v2 store holds a byte that is not UTF-8 as U+DC00 plus that byte. */
    private static ByteString bytes(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
        text.codePoints().forEach(point -> {
            if (point < 0x80 || point >> 8 == 0xdc) {
                bytes.write(point);
            } else {
                bytes.writeBytes(Character.toString(point).getBytes(UTF_8));
            }
        });
        return ByteString.copyFrom(bytes.toByteArray());
    }
}
