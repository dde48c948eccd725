package dev.quoin.compat.hardship;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Fills a cluster to 90 % of its quota, and then rewrites as much as the quota, with compactions and through every member. */
final class Rewriting {

    static final long QUOTA_BYTES = 64_000_000;

    private static final int VALUE_BYTES = 3_900;
    private static final int KEYS_IN_TRANSACTION = 100;
    private static final int TRANSACTIONS_PER_COMPACTION = 4;

    /** etcd holds these below 90 %. Quoin must hold as many, however it counts their bytes. */
    private static final int KEYS_MIN = 13_500;

    private final ByteString value = Bursts.value(VALUE_BYTES);
    private final List<Client> clients;
    private int turn;

    private Rewriting(List<Client> clients) {
        this.clients = clients;
    }

    static void run(List<Server> members) {
        List<Client> clients = members.stream().map(Client::new).toList();
        try {
            Rewriting rewriting = new Rewriting(clients);
            rewriting.rewrite(rewriting.fill());
        } finally {
            clients.forEach(Client::close);
        }
    }

    /** Returns the number of keys. */
    private int fill() {
        int keys = 0;
        while (keys < KEYS_MIN || sizeInUse() < QUOTA_BYTES * 9 / 10) {
            write(IntStream.range(keys, keys + KEYS_IN_TRANSACTION));
            keys += KEYS_IN_TRANSACTION;
        }
        return keys;
    }

    /** etcd reports the size of its last commit, and a physical compaction commits. */
    private long sizeInUse() {
        Client client = next();
        compact(client);
        return Calls.retried(client, client::status).getDbSizeInUse();
    }

    private void rewrite(int keys) {
        Random random = new Random(keys);
        for (int i = 1; i <= QUOTA_BYTES / VALUE_BYTES / KEYS_IN_TRANSACTION; i++) {
            write(random.ints(0, keys).distinct().limit(KEYS_IN_TRANSACTION));
            if (i % TRANSACTIONS_PER_COMPACTION == 0) {
                compact(next());
            }
        }
    }

    private void write(IntStream keys) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        keys.forEach(key -> txn.addSuccess(RequestOp.newBuilder().setRequestPut(Calls.put("data/" + key, value))));
        Client client = next();
        Calls.retried(client, () -> client.keyValues().txn(txn.build()));
    }

    /** The put makes a revision that no earlier attempt has compacted. */
    private static void compact(Client client) {
        Calls.retried(client, () -> {
            client.put("compaction", "");
            return client.keyValues()
                    .compact(CompactionRequest.newBuilder()
                            .setRevision(client.revision())
                            .setPhysical(true)
                            .build());
        });
    }

    private Client next() {
        return clients.get(turn++ % clients.size());
    }
}
