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
 * Gives access to the v2 store of a serving member. The methods are thread-safe and do not block.
 *
 * <p>Paths are the store's internal ones: keys are below {@code /1}, and users and roles below {@code /2}. The caller
 * must enforce v2 access control before it calls these methods.
 */
@ProviderType
public interface V2Requests {

    /** Executes a GET (linearizable if {@code Quorum} is set), or proposes a PUT, POST or DELETE. */
    void execute(Request request, V2Reply reply);

    /**
     * Registers a watcher for changes at the request's path, starting at the index {@code Since}, or at the next change
     * if that is 0.
     *
     * @throws V2Exception if that index is no longer in the history
     */
    V2Watch watch(Request request, V2Watcher watcher) throws V2Exception, MemberException;

    /** Returns the value of a key in this member's tree, or null. Not counted in the statistics. */
    @Nullable
    String value(String path);

    /** Returns an upper estimate of the v2 store's size in bytes, on the heap or in a snapshot. */
    long treeBytes();

    /** Returns what a request would add to {@link #treeBytes()}; 0 or less if it adds nothing. */
    long treeGrowth(Request request);

    /** Returns the operation counts, as the JSON of {@code /v2/stats/store}. */
    byte[] storeStatistics();

    /** Returns this member's Raft traffic. */
    RaftStatistics raftStatistics();

    /** Returns the cluster's id. */
    long clusterId();

    /** Returns the current term. */
    long raftTerm();

    /** Returns the commit index. */
    long raftIndex();

    /** Returns the leader's id, 0 during an election. */
    long leader();

    /** Returns the cluster's members as of the last log entry that this member has applied. */
    List<Member> members();

    /** Returns whether a member with this id was removed from the cluster. */
    boolean removed(long memberId);
}
