package dev.quoin.api.backend;

import java.nio.charset.StandardCharsets;

/**
 * The key spaces of a store. Each is a separate ordered map, and all except {@link #LOCAL} have the name of the same
 * bucket in etcd's database.
 */
public enum Bucket {
    /** The active alarms. */
    ALARM("alarm"),
    /** Whether authentication is enabled, and the revision of the authentication data. */
    AUTH("auth"),
    /** The roles and their permissions. */
    AUTH_ROLES("authRoles"),
    /** The users and their roles. */
    AUTH_USERS("authUsers"),
    /** Cluster-wide values, such as the cluster version. */
    CLUSTER("cluster"),
    /** The history of the clients' keys, ordered by revision. */
    KEY("key"),
    /** The granted leases. */
    LEASE("lease"),
    /** The members of the cluster. */
    MEMBERS("members"),
    /** The IDs of removed members. */
    MEMBERS_REMOVED("members_removed"),
    /** Metadata, such as the applied Raft index and the compaction revisions. */
    META("meta"),
    /** Quoin's metadata about the local store. It is left out of database images, hashes and comparisons. */
    LOCAL("quoin.local");

    private final String etcdName;

    Bucket(String etcdName) {
        this.etcdName = etcdName;
    }

    /** Returns the bucket's name in a bbolt file. */
    public String etcdName() {
        return etcdName;
    }

    /** Returns the bucket's name as bytes. */
    public byte[] nameBytes() {
        return etcdName.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Returns whether the bucket is part of the replicated state, and is therefore written to bbolt database images.
     */
    public boolean inImages() {
        return this != LOCAL;
    }
}
