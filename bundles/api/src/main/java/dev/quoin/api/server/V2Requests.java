package dev.quoin.api.server;

import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Watch;
import dev.quoin.api.v2store.V2Watcher;
import dev.quoin.rpc.etcdserverpb.Member;
import dev.quoin.rpc.etcdserverpb.Request;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * What the v2 API needs of a serving member. Any thread; no method blocks. Paths are those of the tree, below {@code /1}
 * (keys) or {@code /2} (users and roles). The caller has checked v2's access control.
 */
@ProviderType
public interface V2Requests {

    /** Executes a GET (linearizable if {@code Quorum} is set), or proposes a PUT, POST or DELETE. */
    void execute(Request request, V2Reply reply);

    /**
     * Waits for changes at the request's path, from the index {@code Since} on (0 for the next change).
     *
     * @throws V2Exception if that index is no longer in the history
     */
    V2Watch watch(Request request, V2Watcher watcher) throws V2Exception, MemberException;

    /** The value of a key in this member's tree, or null. Not counted in the statistics. */
    @Nullable
    String value(String path);

    /** An upper estimate of the bytes that the nodes take, on the heap or in a snapshot. */
    long treeBytes();

    /** What a request would add to {@link #treeBytes()}; 0 or less if it adds nothing. */
    default long treeGrowth(Request request) {
        return request.getValBytes().size();
    }

    /** The operation counts, as the JSON of {@code /v2/stats/store}. */
    byte[] storeStatistics();

    /** This member's Raft traffic. */
    RaftStatistics raftStatistics();

    /** The cluster's id. */
    long clusterId();

    /** The current term. */
    long raftTerm();

    /** The commit index. */
    long raftIndex();

    /** The leader's id, 0 during an election. */
    long leader();

    /** The members, as this member has applied them. */
    List<Member> members();

    /** Whether a member with this id was removed from the cluster. */
    boolean removed(long memberId);
}
