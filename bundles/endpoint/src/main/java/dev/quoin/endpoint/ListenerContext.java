package dev.quoin.endpoint;

import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.calls.ServiceTable;
import dev.quoin.common.netty.Gate;
import dev.quoin.endpoint.grpc.Metering;
import dev.quoin.endpoint.http.PathTable;

/**
 * The state that survives when the listeners are reopened.
 *
 * @param peers the gate that incoming peer connections pass
 * @param protection the rules of {@code --peer-ca-key-file}, which outgoing connections share
 * @param sockets keeps the sockets listening while this bundle is replaced
 * @param budget the budget that connections are charged to
 */
record ListenerContext(
        PathTable paths,
        ServiceTable services,
        Metering metering,
        Gate peers,
        PeerProtection protection,
        KeptSockets sockets,
        MemoryBudget budget) {}
