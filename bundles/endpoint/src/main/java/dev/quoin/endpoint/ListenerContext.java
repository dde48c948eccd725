package dev.quoin.endpoint;

import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.calls.ServiceTable;
import dev.quoin.endpoint.grpc.Metering;
import dev.quoin.endpoint.http.PathTable;
import dev.quoin.gocompat.netty.Gate;

/**
 * What listeners find when they open, and leave as it is when they close.
 *
 * @param paths what is served over HTTP
 * @param services what is served over gRPC
 * @param metering what counts calls
 * @param peers what the connections of other members pass
 * @param sockets what goes on listening while everything else here is replaced
 * @param budget what the connections are charged to
 */
record ListenerContext(
        PathTable paths,
        ServiceTable services,
        Metering metering,
        Gate peers,
        KeptSockets sockets,
        MemoryBudget budget) {}
