package dev.quoin.api.server;

import dev.quoin.rpc.archive.ReadLogRequest;
import dev.quoin.rpc.archive.ReadLogResponse;
import dev.quoin.rpc.etcdserverpb.AlarmRequest;
import dev.quoin.rpc.etcdserverpb.AlarmResponse;
import dev.quoin.rpc.etcdserverpb.DefragmentRequest;
import dev.quoin.rpc.etcdserverpb.DefragmentResponse;
import dev.quoin.rpc.etcdserverpb.DowngradeRequest;
import dev.quoin.rpc.etcdserverpb.DowngradeResponse;
import dev.quoin.rpc.etcdserverpb.HashKVRequest;
import dev.quoin.rpc.etcdserverpb.HashKVResponse;
import dev.quoin.rpc.etcdserverpb.HashRequest;
import dev.quoin.rpc.etcdserverpb.HashResponse;
import dev.quoin.rpc.etcdserverpb.MoveLeaderRequest;
import dev.quoin.rpc.etcdserverpb.MoveLeaderResponse;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The Maintenance service of the v3 API. The methods are thread-safe and do not block; a request passes its response or
 * error to a {@link Reply}.
 */
@ProviderType
public interface MaintenanceRequests {

    /** Lists, raises or disarms alarms. */
    void alarm(Caller caller, AlarmRequest request, Reply<AlarmResponse> reply);

    /** Reports this member's status, including its version, database size, leader and Raft indexes. */
    void status(Caller caller, StatusRequest request, Reply<StatusResponse> reply);

    /** Rewrites this member's store to reclaim unused space, while the member keeps serving. */
    void defragment(Caller caller, DefragmentRequest request, Reply<DefragmentResponse> reply);

    /** Computes a hash of this member's whole database. */
    void hash(Caller caller, HashRequest request, Reply<HashResponse> reply);

    /** Computes a hash of this member's key-value history up to the requested revision. */
    void hashKv(Caller caller, HashKVRequest request, Reply<HashKVResponse> reply);

    /**
     * Provides a consistent image of the database for streaming. Here {@link Reply#done} runs on a dedicated thread and
     * may block. The member closes the image when that method returns.
     */
    void snapshot(Caller caller, Reply<PinnedImage> reply);

    /** Transfers leadership from this member to the voting member that the request names. */
    void moveLeader(Caller caller, MoveLeaderRequest request, Reply<MoveLeaderResponse> reply);

    /** Validates, enables or cancels a downgrade of the cluster; from level 3.5 on. */
    void downgrade(Caller caller, DowngradeRequest request, Reply<DowngradeResponse> reply);

    /**
     * Reads the committed log entries that follow the last one that the caller has, for a continuous backup. It does
     * not wait for new entries.
     */
    void readLog(Caller caller, ReadLogRequest request, Reply<ReadLogResponse> reply);

    /** Returns the storage version that a snapshot taken now records, such as {@code 3.6.0}; the empty string below 3.6. */
    String snapshotVersion();
}
