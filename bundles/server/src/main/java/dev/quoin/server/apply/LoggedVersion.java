package dev.quoin.server.apply;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.Version;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Reads the cluster version from entries without applying them. */
public final class LoggedVersion {
    private LoggedVersion() {}

    /** Returns the last version that the entries set. It is empty if they set none, or if a downgrade is enabled after it. */
    public static Optional<Version> of(List<Entry> entries) throws IOException {
        String version = "";
        for (Entry entry : entries) {
            if (entry.type() != EntryType.NORMAL) {
                continue;
            }
            if (EntryCodec.isV2(entry.data())) {
                Request request = Request.parseFrom(entry.data());
                if (request.getMethod().equals("PUT") && request.getPath().equals(Membership.versionPath())) {
                    version = request.getVal();
                }
            } else if (EntryCodec.isMembership(entry.data())) {
                InternalRaftRequest request = InternalRaftRequest.parseFrom(entry.data());
                if (request.hasClusterVersionSet()) {
                    version = request.getClusterVersionSet().getVer();
                } else if (request.getDowngradeInfoSet().getEnabled()) {
                    version = "";
                }
            }
        }
        return Version.parse(version);
    }
}
