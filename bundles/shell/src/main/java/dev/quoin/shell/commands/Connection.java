package dev.quoin.shell.commands;

import dev.quoin.rpc.grpc.admin.AdminGrpc;
import io.grpc.Channel;
import java.util.concurrent.TimeUnit;

/** A connection to a member's admin service. */
public interface Connection extends AutoCloseable {
    int QUERY_SECONDS_MAX = 10;

    Channel channel();

    /** For queries, which have a deadline. */
    default AdminGrpc.AdminBlockingStub questions() {
        return AdminGrpc.newBlockingStub(channel()).withDeadlineAfter(QUERY_SECONDS_MAX, TimeUnit.SECONDS);
    }

    /** For operations, which have none. */
    default AdminGrpc.AdminBlockingStub operations() {
        return AdminGrpc.newBlockingStub(channel());
    }

    @Override
    void close();
}
