package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.compat.FailingTransactions;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Many keys: entries for the log to be compacted away, and the proof that none is lost. */
final class Preload {

    static final int KEYS = 8_200;

    private static final int WRITERS = 32;
    private static final int SURPLUS_MEGABYTES = 4;
    private static final ByteString FIRST = ByteString.copyFromUtf8("preload/");
    private static final ByteString LAST = ByteString.copyFromUtf8("preload0");

    private Preload() {}

    static void write(Server member) throws IOException {
        ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
        try (Client client = new Client(member.clientPort())) {
            FailingTransactions.write(client, SURPLUS_MEGABYTES);
            List<Future<?>> ends = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                int writer = i;
                ends.add(threads.submit(() -> {
                    write(client, writer);
                    return null;
                }));
            }
            for (Future<?> end : ends) {
                end.get();
            }
        } catch (InterruptedException | ExecutionException e) {
            throw new IOException("cannot preload " + member.name(), e);
        } finally {
            threads.shutdownNow();
        }
    }

    private static void write(Client client, int writer) throws IOException {
        for (int i = writer; i < KEYS; i += WRITERS) {
            PutRequest request = PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("preload/" + i))
                    .setValue(ByteString.copyFromUtf8("v" + i))
                    .build();
            Await.answer("a put", () -> client.keyValues().put(request));
        }
    }

    /** Fails where a member lacks one of them. */
    static void requireAll(Server member) throws IOException {
        RangeRequest all = RangeRequest.newBuilder()
                .setKey(FIRST)
                .setRangeEnd(LAST)
                .setCountOnly(true)
                .build();
        try (Client client = new Client(member.clientPort())) {
            RangeResponse counted =
                    Await.answer("a count", () -> client.keyValues().range(all));
            assertThat(counted.getCount())
                    .as("preloaded keys on %s", member.name())
                    .isEqualTo(KEYS);
        }
    }
}
