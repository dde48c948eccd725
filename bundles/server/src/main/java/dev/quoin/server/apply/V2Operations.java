package dev.quoin.server.apply;

import com.google.protobuf.ByteString;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Growth;
import dev.quoin.api.v2store.V2Node;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.Version;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Maps a v2 request to the operation of the tree that it stands for. */
public final class V2Operations {

    private static final ByteString CLUSTER_DIRECTORY = ByteString.copyFromUtf8("/0/");

    private V2Operations() {}

    /** Whether a request concerns the cluster's own directory rather than keys, users or roles. */
    public static boolean isInternal(Request request) {
        return request.getPathBytes().startsWith(CLUSTER_DIRECTORY);
    }

    /** Runs the operation; null for SYNC, which has no single event. {@code as35} is explained by {@link DirectoryUpdates}. */
    static @Nullable V2Event apply(V2Store tree, Request request, boolean as35)
            throws V2Exception, UnknownEntryException {
        String path = text(request.getPathBytes());
        return switch (request.getMethod()) {
            case "POST" ->
                tree.create(path, request.getDir(), text(request.getValBytes()), true, request.getExpiration());
            case "PUT" -> put(tree, path, request, as35);
            case "DELETE" ->
                compares(request)
                        ? tree.compareAndDelete(path, text(request.getPrevValueBytes()), request.getPrevIndex())
                        : tree.delete(path, request.getDir(), request.getRecursive());
            // An etcd member's quorum read: it only updates the statistics here, and that member answers it.
            case "QGET", "GET" -> tree.get(path, false, false);
            case "SYNC" -> {
                tree.expire(request.getTime());
                yield null;
            }
            default -> throw new UnknownEntryException("v2 " + request.getMethod());
        };
    }

    /**
     * Applies the entries' requests for keys, users and roles to a tree that no member runs on.
     *
     * @param prepare is called for each entry in its turn, and returns the entry to apply
     */
    public static void replay(V2Store tree, List<Entry> entries, UnaryOperator<Entry> prepare) throws IOException {
        V2Node stored = tree.peek(Membership.versionPath());
        String version = stored == null ? "" : String.valueOf(stored.value());
        for (Entry logged : entries) {
            Entry entry = prepare.apply(logged);
            if (entry.type() == EntryType.NORMAL && EntryCodec.isV2(entry.data())) {
                Request request = Request.parseFrom(entry.data());
                if (request.getMethod().equals("PUT") && request.getPath().equals(Membership.versionPath())) {
                    version = request.getVal();
                }
                // Up to 3.5 the version is set by a v2 entry, and later there are none.
                boolean as35 = Version.parse(version).map(Version::minor).orElse(0) >= 5;
                replay(tree, request, as35);
            }
        }
    }

    private static void replay(V2Store tree, Request request, boolean as35) throws IOException {
        try {
            if (!isInternal(request)) {
                apply(tree, request, as35);
            }
        } catch (V2Exception refused) {
            // It changed nothing.
        } catch (UnknownEntryException e) {
            throw new IOException(e);
        }
    }

    /** What a request would add to a tree if it succeeds. */
    public static V2Growth growth(V2Store tree, Request request) {
        boolean unique = request.getMethod().equals("POST");
        return unique || (request.getMethod().equals("PUT") && !request.getRefresh())
                ? tree.growth(text(request.getPathBytes()), text(request.getValBytes()), unique)
                : V2Growth.NONE;
    }

    public static boolean compares(Request request) {
        return request.getPrevIndex() != 0 || !request.getPrevValueBytes().isEmpty();
    }

    private static V2Event put(V2Store tree, String path, Request request, boolean as35) throws V2Exception {
        String value = text(request.getValBytes());
        long expiration = request.getExpiration();
        boolean refresh = request.getRefresh();
        if (request.hasPrevExist() && !request.getPrevExist()) {
            return tree.create(path, request.getDir(), value, false, expiration);
        }
        if (compares(request)) {
            String previous = text(request.getPrevValueBytes());
            return tree.compareAndSwap(path, previous, request.getPrevIndex(), value, expiration, refresh);
        }
        if (request.hasPrevExist() && as35) {
            return DirectoryUpdates.updateKeysOnly(tree, path, value, expiration, refresh);
        }
        return request.hasPrevExist()
                ? tree.update(path, value, expiration, refresh)
                : tree.set(path, request.getDir(), value, expiration, refresh);
    }

    /** Decodes UTF-8 without loss: etcd tells keys apart that differ only in invalid bytes, and so must this member. */
    public static String text(ByteString bytes) {
        if (bytes.isValidUtf8()) {
            return bytes.toStringUtf8();
        }
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = bytes.asReadOnlyByteBuffer();
        CharBuffer out = CharBuffer.allocate(bytes.size());
        while (decoder.decode(in, out, true).isError()) {
            out.put((char) (0xdc00 | (in.get() & 0xff)));
        }
        return out.flip().toString();
    }
}
