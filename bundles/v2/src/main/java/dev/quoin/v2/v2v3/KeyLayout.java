package dev.quoin.v2.v2v3;

import com.google.protobuf.ByteString;
import dev.quoin.api.v2store.V2Node;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;

/**
 * etcd's layout of v2 nodes in the v3 key space: {@code PREFIX/DDD/k/PATH}, where DDD is the depth and a directory's key ends
 * with a slash. Every write also puts its action into {@code PREFIX/act}. A v2 index is a revision minus one. Paths here hold
 * one byte in each character.
 */
record KeyLayout(ByteString prefix) {

    /** The deepest path, counting the root directory: a recursive delete is one transaction over all depths. */
    static final int DEPTH_MAX = 63;

    private static final int DEPTH_PART_BYTES = "/000/k/".length();

    static String path(Request request) {
        return request.getPathBytes().toString(StandardCharsets.ISO_8859_1);
    }

    /** A path as clients see it. */
    static String text(String path) {
        return ByteString.copyFrom(path, StandardCharsets.ISO_8859_1).toStringUtf8();
    }

    static int depth(String path) {
        return (int) path.chars().filter(c -> c == '/').count();
    }

    static boolean isRoot(String path) {
        return path.isEmpty() || path.equals("/1");
    }

    static String parent(String path) {
        return path.substring(0, path.lastIndexOf('/'));
    }

    static long index(long revision) {
        return Math.max(0, revision - 1);
    }

    /** The first key after all that begin with a key. */
    static ByteString end(ByteString key) {
        byte[] end = key.toByteArray();
        end[end.length - 1]++;
        return ByteString.copyFrom(end);
    }

    ByteString file(String path) {
        return key(depth(path), path);
    }

    ByteString directory(String path) {
        return key(depth(path), path + "/");
    }

    /** What the keys of all nodes so many levels below a directory begin with. */
    ByteString below(String path, int levels) {
        return key(depth(path) + levels, path + "/");
    }

    ByteString action() {
        return prefix.concat(ByteString.copyFromUtf8("/act"));
    }

    /** Whether a key below the prefix is a node's. */
    boolean isNode(ByteString key) {
        int path = prefix.size() + DEPTH_PART_BYTES;
        return key.size() > path + 1
                && key.substring(path - 3, path + 1).toStringUtf8().equals("/k//");
    }

    /** The node of a key, without children. */
    V2Node node(KeyValue stored) {
        String path =
                stored.getKey().substring(prefix.size() + DEPTH_PART_BYTES).toStringUtf8();
        boolean directory = path.endsWith("/");
        return new V2Node(
                directory ? path.substring(0, path.length() - 1) : path,
                directory ? null : stored.getValue().toStringUtf8(),
                directory,
                0,
                0,
                List.of(),
                index(stored.getCreateRevision()),
                index(stored.getModRevision()));
    }

    private ByteString key(int depth, String path) {
        String rest = String.format(Locale.ROOT, "/%03d/k/%s", depth, path);
        return prefix.concat(ByteString.copyFrom(rest, StandardCharsets.ISO_8859_1));
    }
}
