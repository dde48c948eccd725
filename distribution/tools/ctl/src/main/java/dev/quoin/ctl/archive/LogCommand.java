package dev.quoin.ctl.archive;

import com.google.protobuf.ByteString;
import dev.quoin.archiver.replay.Replica;
import dev.quoin.archiver.replay.Restorer;
import dev.quoin.archiver.replay.Scratch;
import dev.quoin.archiver.replay.Target;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Catalog;
import dev.quoin.archiver.store.Point;
import dev.quoin.ctl.Commands;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "log",
        description = {
            "Shows when keys were put or deleted, and by whom, oldest first.",
            "It replays the archive, from the base before --since."
        },
        mixinStandardHelpOptions = true)
final class LogCommand extends ReadingCommand {

    /** More changes of one kind in one revision take one line. */
    private static final int KEYS_LISTED_MAX = 10;

    private static final String LINE = "%-29s  %-10s  %-12s  %-6s  %s";

    @Option(names = "--prefix", description = "Only the keys that begin so (default: all).")
    private String prefix = "";

    @Option(names = "--deletes", description = "Only deletions.")
    private boolean deletes;

    @Option(names = "--since", paramLabel = "TIME", converter = Times.class, description = Times.FORMS + ".")
    private long since;

    @Option(names = "--until", paramLabel = "TIME", converter = Times.class, description = "The same forms.")
    private long until = Long.MAX_VALUE;

    @Override
    int run(ArchiveStore store) throws IOException {
        int status = 0;
        try (Scratch scratch = scratch()) {
            Restorer restorer = new Restorer(store, scratch, this);
            if (!isJson()) {
                print(LINE.formatted("TIME", "REVISION", "USER", "ACTION", "KEY"), Map.of());
            }
            for (Catalog.Span span : restorer.catalog().spans()) {
                if (span.start().time() > until) {
                    break;
                }
                try {
                    show(restorer, span);
                } catch (IOException e) {
                    warn(Commands.message(e));
                    status = 1;
                }
                if (!span.hole().isEmpty() && span.end().time() < until) {
                    warn("changes after " + span.end() + " are not shown: " + span.hole());
                }
            }
        }
        return status;
    }

    private void show(Restorer restorer, Catalog.Span span) throws IOException {
        if (span.end().time() >= since) {
            int before = (int)
                    span.bases().stream().filter(base -> base.time() < since).count();
            restorer.replay(
                            span.bases().subList(0, Math.max(1, before)),
                            span.end(),
                            new Target(Target.Kind.TIME, until),
                            this::applied)
                    .close();
        }
    }

    private void applied(Replica replica, InternalRaftRequest request, boolean wrote) throws IOException {
        if (!wrote || replica.point().time() < since) {
            return;
        }
        ByteString wanted = ByteString.copyFromUtf8(prefix);
        List<ByteString> put = new ArrayList<>();
        List<ByteString> deleted = new ArrayList<>();
        replica.changes(change -> {
            if (change.getKey().startsWith(wanted)) {
                (change.getVersion() == 0 ? deleted : put).add(change.getKey());
            }
        });
        show(replica.point(), request, "delete", deleted);
        show(replica.point(), request, "put", deletes ? List.of() : put);
    }

    private void show(Point point, InternalRaftRequest request, String action, List<ByteString> keys) {
        String user = request.getHeader().getUsername();
        String lease = request.hasLeaseRevoke()
                ? Long.toHexString(request.getLeaseRevoke().getID())
                : "";
        boolean summed = keys.size() > KEYS_LISTED_MAX && !isJson();
        for (ByteString key : summed ? keys.subList(0, 1) : keys) {
            String text = summed
                    ? keys.size() + " keys, " + key.toStringUtf8() + " to "
                            + keys.get(keys.size() - 1).toStringUtf8()
                    : key.toStringUtf8();
            Map<String, Object> fields = new HashMap<>(fields(point));
            fields.putAll(Map.of(
                    "user",
                    user,
                    "action",
                    action,
                    "key",
                    Base64.getEncoder().encodeToString(key.toByteArray()),
                    "lease",
                    lease));
            String line = LINE.formatted(
                    Point.format(point.time()),
                    point.revision(),
                    user.isEmpty() ? "-" : user,
                    action,
                    text + (lease.isEmpty() ? "" : " (lease " + lease + " ended)"));
            print(Commands.printable(line), fields);
        }
    }
}
