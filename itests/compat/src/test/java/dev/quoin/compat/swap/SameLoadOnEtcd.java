package dev.quoin.compat.swap;

import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * What the machine makes of a load where nothing is switched: etcd carries the same one, and how that went stands in
 * {@code target/swap.txt} beside the figures of the switches. Whether every revision arrives there is etcd's matter.
 */
final class SameLoadOnEtcd {

    private static final long SECONDS = 20;

    private SameLoadOnEtcd() {}

    /** As many keys, puts a second, and watches on everything as the member has. */
    static void measure(Path data, int count, int perSecond, int watches) throws IOException {
        Keys keys = new Keys(count);
        try (Server server = Server.start(Server.Kind.ETCD, data);
                Client client = new Client(server);
                Client watching = new Client(server)) {
            long filled = keys.fill(client, new Random(1));
            EveryRevision.after(filled, watching, watches);
            try (PacedLoad load = new PacedLoad(client, keys, perSecond, Leases.grant(client), 2)) {
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(SECONDS));
                load.longestPutMillis();
                long before = load.puts();
                long begun = load.times().elapsedMillis();
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(SECONDS));
                long took = load.times().elapsedMillis() - begun;
                long puts = load.puts() - before;
                Figures.say(
                        "etcd, which switches nothing: %s puts a second, longest put %s ms, failed: %s",
                        TimeUnit.SECONDS.toMillis(puts) / took, load.longestPutMillis(), load.failures());
            }
        }
    }
}
