package dev.quoin.itests.operations.torture;

import static dev.quoin.itests.operations.torture.Waiting.persist;

import java.io.IOException;
import java.util.function.BooleanSupplier;

/** {@code etcdctl lease keep-alive} on one member. It ends if the lease expires or is not renewed for a whole TTL. */
final class GoLeaseHolder extends Client {
    private final Node node;
    private final Store store;
    private final Outages outages;
    private volatile GoProcess process;

    GoLeaseHolder(Node node, Store store, Outages outages) throws IOException {
        super("etcdctl lease keep-alive on " + node);
        this.node = node;
        this.store = store;
        this.outages = outages;
        this.process = launch();
    }

    private GoProcess launch() throws IOException {
        return new GoProcess(node, "lease", "keep-alive", Long.toHexString(persist("a lease", store::grant)));
    }

    @Override
    void step() throws IOException {
        String reason = process.read(this::take);
        if (isClosed() || !(outages.mayHaveCostALease() || GoProcess.timedOut(reason))) {
            throw new AssertionError("it ended: " + reason);
        }
        excuse(reason);
        process = launch();
    }

    private boolean take(String line) {
        boolean renewed = line.contains("keepalived with TTL");
        if (renewed) {
            succeeded();
        }
        return renewed;
    }

    /** It renews only after a third of the TTL, which is too rare to wait for after each fault. */
    @Override
    BooleanSupplier progress() {
        return () -> successes() > 0;
    }

    /** True once it has renewed after this call. */
    BooleanSupplier renewsAgain() {
        long before = successes();
        return () -> successes() > before;
    }

    @Override
    void close() {
        super.close();
        process.close();
    }
}
