package dev.quoin.server.snapshot;

import dev.quoin.api.backend.StateStore;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.v2store.V2Store;

/** The stores that a snapshot from the leader replaces together. */
public record State(StateStore store, V2Store tree, MvccStore keyValues) {}
