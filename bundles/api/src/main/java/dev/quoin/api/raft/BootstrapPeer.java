package dev.quoin.api.raft;

/**
 * An initial member of a cluster that is being bootstrapped.
 *
 * @param id the member's id
 * @param context the application data of the member's ADD_NODE entry, which must be identical on all initial members
 */
@SuppressWarnings("ArrayRecordComponent") // the context is opaque and handed through
public record BootstrapPeer(long id, byte[] context) {}
