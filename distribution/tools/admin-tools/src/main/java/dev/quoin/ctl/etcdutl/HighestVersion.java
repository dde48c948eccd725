package dev.quoin.ctl.etcdutl;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.ctl.CommandException;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.Request;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;

/**
 * The highest cluster version that occurs in a directory: in the v2 tree, in the database, or in an entry of the log.
 * Entries not known to be committed are included, since a member that starts on the log may commit them.
 */
final class HighestVersion {

    private static final String VERSION_PATH = "/0/version";
    private static final Set<String> V2_METHODS = Set.of("GET", "QGET", "PUT", "POST", "DELETE", "SYNC");
    private static final byte[] VERSION_KEY = "clusterVersion".getBytes(StandardCharsets.UTF_8);

    private ClusterVersion highest = ClusterVersion.LOWEST;

    void of(V2Store tree) throws CommandException {
        try {
            String value = tree.get(VERSION_PATH, false, false).node().value();
            add(value == null ? "" : value);
        } catch (V2Exception e) {
            // Not agreed on yet.
        }
    }

    void of(BackendSnapshot database) throws IOException, CommandException {
        byte[] value = database.get(Bucket.CLUSTER, VERSION_KEY);
        add(value == null ? "" : new String(value, StandardCharsets.UTF_8));
    }

    void of(List<Entry> entries) throws CommandException {
        for (Entry entry : entries) {
            if (entry.type() == EntryType.NORMAL) {
                add(v2Version(entry.data()));
                add(v3Version(entry.data()));
            }
        }
    }

    ClusterVersion get() {
        return highest;
    }

    static boolean hasV2Entry(List<Entry> entries) {
        return entries.stream()
                .anyMatch(entry -> entry.type() == EntryType.NORMAL
                        && V2_METHODS.contains(v2Request(entry.data()).getMethod()));
    }

    /** Up to 3.5: a raw v2 request. */
    static String v2Version(byte[] data) {
        Request request = v2Request(data);
        return request.getPath().equals(VERSION_PATH) && request.getMethod().equals("PUT") ? request.getVal() : "";
    }

    private static Request v2Request(byte[] data) {
        try {
            return Request.parseFrom(data);
        } catch (InvalidProtocolBufferException e) {
            return Request.getDefaultInstance();
        }
    }

    /** From 3.6 on. */
    private static String v3Version(byte[] data) {
        try {
            return InternalRaftRequest.parseFrom(data).getClusterVersionSet().getVer();
        } catch (InvalidProtocolBufferException e) {
            return "";
        }
    }

    private void add(String version) throws CommandException {
        if (!version.isEmpty()) {
            ClusterVersion one = ClusterVersion.parse(version);
            highest = one.compareTo(highest) > 0 ? one : highest;
        }
    }
}
