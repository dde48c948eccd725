package dev.quoin.ctl.archive;

import com.google.protobuf.ByteString;
import dev.quoin.archiver.replay.BrokenLogException;
import dev.quoin.archiver.replay.ExpiredException;
import dev.quoin.archiver.replay.Replica;
import dev.quoin.archiver.replay.Restorer;
import dev.quoin.archiver.replay.Scratch;
import dev.quoin.archiver.replay.Target;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Catalog;
import dev.quoin.archiver.store.DamagedFileException;
import dev.quoin.archiver.store.Point;
import dev.quoin.archiver.store.RefusedException;
import dev.quoin.ctl.Commands;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

@Command(
        name = "log",
        description = {
            "Shows when keys, users and roles were changed, and by whom, oldest first.",
            "It replays the archive from the last base snapshot before --since."
        },
        mixinStandardHelpOptions = true)
final class LogCommand extends DecryptingCommand {

    /** More changes of one kind in one revision take one line. */
    private static final int KEYS_LISTED_MAX = 10;

    private static final String LINE = "%-29s  %-10s  %-12s  %-6s  %s";

    @Option(names = "--prefix", description = "Show only changes to keys with this prefix, and none to users or roles.")
    private String prefix = "";

    @Option(names = "--deletes", description = "Show only deletions.")
    private boolean deletes;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = Times.class,
            description = "Show only changes from this time on: " + Times.FORMS + ".")
    private long since;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            converter = Times.class,
            description = "Show only changes up to this time, in the same formats as --since.")
    private long until = Long.MAX_VALUE;

    @Mixin
    private TimelineOption timeline = new TimelineOption();

    /** The timeline that is being replayed. */
    private int shown;

    private ByteString authVersion = ByteString.EMPTY;

    @Override
    int read(ArchiveStore store) throws IOException {
        if (since > until) {
            throw new ParameterException(
                    spec.commandLine(), "--since is after --until; give the earlier time in --since");
        }
        if (since != 0) {
            noteTime("--since", since);
        }
        if (until != Long.MAX_VALUE) {
            noteTime("--until", until);
        }
        try (Scratch scratch = scratch()) {
            Restorer restorer = new Restorer(store, keys(), scratch, this);
            if (!isJson()) {
                print(LINE.formatted("TIME", "REVISION", "USER", "ACTION", "KEY"), Map.of());
            }
            List<Catalog.Span> spans = timelines(restorer).stream()
                    .flatMap(each -> each.spans().stream())
                    .toList();
            warnIfOutside(spans.get(0).start(), spans.get(spans.size() - 1).end());
            while (true) {
                try {
                    return showAll(restorer);
                } catch (ExpiredException e) {
                    warn(Commands.message(e));
                }
            }
        }
    }

    private List<Catalog> timelines(Restorer restorer) throws RefusedException {
        if (timeline.number == 0) {
            return restorer.catalog().timelines();
        }
        restorer.select(timeline.number);
        return List.of(restorer.catalog());
    }

    /** Returns the exit status. */
    private int showAll(Restorer restorer) throws IOException {
        int status = 0;
        for (Catalog each : timelines(restorer)) {
            shown = each.number();
            restorer.select(shown);
            status |= showTimeline(restorer);
            long end = each.end().time();
            if (shown != each.newest() && since <= end && end < until) {
                warn("timeline " + shown + " ends here"
                        + each.ending().map(reason -> ": " + reason).orElse(""));
            }
        }
        if (status != 0) {
            noteVersions();
        }
        return status;
    }

    private int showTimeline(Restorer restorer) throws ExpiredException {
        int status = 0;
        List<Catalog.Span> spans = restorer.catalog().spans();
        for (int i = 0; i < spans.size(); i++) {
            Catalog.Span span = spans.get(i);
            if (span.start().time() > until) {
                break;
            }
            status = show(restorer, span) ? status : 1;
            long resumes = i + 1 < spans.size() ? spans.get(i + 1).start().time() : Long.MAX_VALUE;
            if (!span.hole().isEmpty() && span.end().time() < until && resumes >= since) {
                warn("changes after " + span.end() + " are not shown: " + span.hole());
                status = span.damaged() ? 1 : status;
            }
        }
        return status;
    }

    /** After a damaged file it goes on from the next base. Returns whether there was none. */
    private boolean show(Restorer restorer, Catalog.Span span) throws ExpiredException {
        List<ArchiveFile> all = span.bases();
        int before = (int) all.stream().takeWhile(base -> base.time() < since).count();
        List<ArchiveFile> bases = span.end().time() < since ? List.of() : all.subList(0, Math.max(1, before));
        boolean whole = true;
        while (!bases.isEmpty()) {
            try {
                restorer.replay(bases, span.end(), new Target(Target.Kind.TIME, until), this::applied)
                        .close();
                break;
            } catch (ExpiredException e) {
                throw e;
            } catch (IOException e) {
                warn(Commands.message(e));
                whole = false;
                long reached = e instanceof BrokenLogException broken
                        ? broken.index()
                        : e instanceof DamagedFileException
                                ? bases.get(bases.size() - 1).last()
                                : Long.MAX_VALUE;
                bases = all.stream()
                        .filter(base -> base.last() > reached && base.time() <= until)
                        .limit(1)
                        .toList();
                bases.forEach(base -> warn("going on from " + base.end()));
            }
        }
        return whole;
    }

    private void warnIfOutside(Point start, Point end) {
        if ((since > 0 && since < start.time()) || until < start.time()) {
            warn("the archive begins with " + start);
        }
        if (since > end.time()) {
            warn("the archive ends with " + end + ", before --since");
        }
    }

    private void applied(Replica replica, InternalRaftRequest request, boolean wrote) throws IOException {
        if (!wrote && prefix.isEmpty()) {
            showAuthChange(replica, request);
        }
        if (!wrote || replica.point().time() < since) {
            return;
        }
        ByteString wanted = ByteString.copyFromUtf8(prefix);
        Changes deleted = new Changes(replica.point(), request, "delete");
        Changes put = new Changes(replica.point(), request, "put");
        replica.changes(change -> {
            if (change.getKey().startsWith(wanted) && (change.getVersion() == 0 || !deletes)) {
                (change.getVersion() == 0 ? deleted : put).add(change.getKey());
            }
        });
        deleted.end();
        put.end();
    }

    /** A request that was refused changes nothing, and is not shown. */
    private void showAuthChange(Replica replica, InternalRaftRequest request) throws IOException {
        ByteString before = authVersion;
        authVersion = replica.authVersion();
        AuthChange change = authVersion.equals(before) ? null : AuthChange.of(request);
        if (change != null
                && replica.point().time() >= since
                && (!deletes || change.action().equals("delete"))) {
            String user = request.getHeader().getUsername();
            printChange(
                    replica.point(),
                    user,
                    change.kind(),
                    change.text(),
                    Map.of("key", "", "lease", "", "change", change.text()));
        }
    }

    private void printChange(Point point, String user, String action, String text, Map<String, ?> more) {
        Map<String, Object> fields = new HashMap<>(fields(point));
        fields.putAll(Map.of("timeline", shown, "user", user, "action", action));
        fields.putAll(more);
        String line =
                LINE.formatted(Point.format(point.time()), point.revision(), user.isEmpty() ? "-" : user, action, text);
        print(Commands.printable(line), fields);
    }

    /** The changes of one kind in one revision. It holds only the keys that it may list. */
    private final class Changes {
        private final Point point;
        private final InternalRaftRequest request;
        private final String action;
        private final List<ByteString> first = new ArrayList<>();
        private ByteString last = ByteString.EMPTY;
        private long count;

        Changes(Point point, InternalRaftRequest request, String action) {
            this.point = point;
            this.request = request;
            this.action = action;
        }

        void add(ByteString key) {
            if (isJson()) {
                show(key, "");
            } else if (++count <= KEYS_LISTED_MAX) {
                first.add(key);
            }
            last = key;
        }

        void end() {
            if (count > KEYS_LISTED_MAX) {
                show(last, count + " keys, " + first.get(0).toStringUtf8() + " to " + last.toStringUtf8());
            } else {
                first.forEach(key -> show(key, key.toStringUtf8()));
            }
        }

        private void show(ByteString key, String text) {
            String user = request.getHeader().getUsername();
            String lease = request.hasLeaseRevoke()
                    ? Long.toHexString(request.getLeaseRevoke().getID())
                    : "";
            // The leader revokes an expired lease in the name of root.
            boolean mayHaveExpired = request.hasLeaseRevoke() && (user.isEmpty() || user.equals("root"));
            String ending = !mayHaveExpired
                    ? " was revoked)"
                    : user.isEmpty() ? " expired or was revoked)" : " expired, or root revoked it)";
            printChange(
                    point,
                    mayHaveExpired ? "" : user,
                    action,
                    text + (lease.isEmpty() ? "" : " (lease " + lease + ending),
                    Map.of("key", Base64.getEncoder().encodeToString(key.toByteArray()), "lease", lease));
        }
    }
}
