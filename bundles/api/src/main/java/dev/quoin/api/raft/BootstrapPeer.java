package dev.quoin.api.raft;

/**
 * An initial member of a cluster that is being bootstrapped.
 *
 * @param id the member's id
 * @param context what its ADD_NODE entry carries; equal bytes and equal order on all initial members
 */
@SuppressWarnings("ArrayRecordComponent") // the context is opaque and handed through
public record BootstrapPeer(long id, byte[] context) {}
