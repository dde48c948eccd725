package com.example.election;

import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.client.Ownership;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import java.util.function.Function;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Work that only one member may do. It knows nothing of the election but the fence around its writes. */
@Component(service = Function.class, immediate = true, property = "example=worker")
public final class Worker implements Function<String, String> {
    private final Client client;
    private final Ownership leader;

    @Activate
    public Worker(@Reference Leadership leadership, @Reference Client client) {
        this.client = client;
        leader = leadership.ownership();
    }

    /** Writes a piece of work. Returns the token that it was written under, or why it was not written. */
    @Override
    public String apply(String work) {
        PutRequest.Builder put =
                PutRequest.newBuilder().setKey(Keys.of("example/work")).setValue(Keys.of(work));
        TxnRequest fenced = TxnRequest.newBuilder()
                .addCompare(leader.fence())
                .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                .build();
        return client.txn(fenced)
                .thenApply(result -> result.getSucceeded() ? Long.toString(leader.fencingToken()) : "no longer elected")
                .exceptionally(failure -> "not reached")
                .join();
    }
}
