package dev.quoin.ctl.quoin;

import com.google.gson.Gson;
import com.google.protobuf.ByteString;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.archiver.store.Snapshots;
import dev.quoin.archiver.store.TemporaryDisk;
import dev.quoin.client.Client;
import dev.quoin.ctl.Clients;
import dev.quoin.ctl.ClusterOptions;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.Commands;
import dev.quoin.ctl.TemporaryDirectory;
import dev.quoin.ctl.etcdutl.KeyUsage;
import dev.quoin.ctl.etcdutl.KeyUsage.Row;
import dev.quoin.ctl.etcdutl.Progress;
import dev.quoin.ctl.etcdutl.ReportOptions;
import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.rpc.etcdserverpb.SnapshotRequest;
import dev.quoin.rpc.etcdserverpb.SnapshotResponse;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import dev.quoin.shell.commands.Sizes;
import dev.quoin.shell.commands.TextTable;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

@Command(
        name = "usage",
        description = {
            "Shows the number of keys, bytes and revisions for each key prefix, largest history first.",
            "It reads FILE or a stopped member's --data-dir. Otherwise it downloads a snapshot from --endpoints, Quoin's or"
                    + " etcd's, to an encrypted file in TMPDIR."
        },
        mixinStandardHelpOptions = true)
final class UsageCommand implements Callable<Integer> {
    @ParentCommand
    private Quoin quoin = new Quoin();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(arity = "0..1", paramLabel = "FILE", description = "The snapshot file to analyze.")
    private @Nullable Path file;

    @Option(names = "--prefix", description = "Count only the keys with this prefix.")
    private String prefix = "";

    @Option(
            names = "--depth",
            paramLabel = "N",
            description = "Group the keys by their first N path segments after --prefix (default: 2).")
    private int depth = 2;

    @Option(
            names = "--top",
            paramLabel = "N",
            description = "Maximum number of rows to show; 0 shows all (default: 50).")
    private int top = 50;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private ReportOptions options = new ReportOptions();

    @Override
    public Integer call() throws IOException, CommandException {
        if (depth < 1 || top < 0) {
            throw new ParameterException(spec.commandLine(), "--depth must be at least 1, and --top at least 0");
        }
        List<Row> rows = read();
        Row total = rows.stream().reduce(new Row("total", 0, 0, 0, 0), Row::plus);
        List<Row> shown = rows.subList(0, top == 0 ? rows.size() : Math.min(top, rows.size()));
        PrintWriter out = spec.commandLine().getOut();
        if (quoin.isJson()) {
            out.println(new Gson().toJson(new TreeMap<>(Map.of("prefixes", shown, "total", total))));
        } else {
            TextTable table = new TextTable("PREFIX", "KEYS", "SIZE", "REVISIONS", "SIZE WITH HISTORY");
            shown.forEach(row -> add(table, row));
            if (shown.size() < rows.size()) {
                Row rest = new Row("(" + (rows.size() - shown.size()) + " more)", 0, 0, 0, 0);
                add(table, rows.stream().skip(shown.size()).reduce(rest, Row::plus));
            }
            add(table, total);
            out.print(table);
        }
        out.flush();
        return 0;
    }

    private static void add(TextTable table, Row row) {
        table.row(
                Commands.printable(row.prefix()),
                Long.toString(row.keys()),
                Sizes.bytes(row.bytes()),
                Long.toString(row.revisions()),
                Sizes.bytes(row.historyBytes()));
    }

    private List<Row> read() throws IOException, CommandException {
        Consumer<String> warnings = spec.commandLine().getErr()::println;
        if (file != null) {
            return KeyUsage.of(file, options, prefix, depth, warnings);
        }
        if (!cluster.hasEndpoints() && !quoin.dataDirectory().isEmpty()) {
            Path data = Path.of(quoin.dataDirectory());
            if (OfflineMember.at(data, null).running()) {
                throw new CommandException("the member in " + data + " is running: pass its client URL as --endpoints");
            }
            return KeyUsage.of(data, options, prefix, depth, warnings);
        }
        Path snapshot = Files.createTempFile(TemporaryDirectory.require(), "quoin-usage-", ".db");
        snapshot.toFile().deleteOnExit();
        try {
            download(snapshot);
            try (BackendSnapshot database = Snapshots.read(snapshot)) {
                return KeyUsage.of(database, prefix, depth);
            }
        } finally {
            Files.deleteIfExists(snapshot);
        }
    }

    private void download(Path snapshot) throws IOException, CommandException {

        Progress progress = new Progress(quoin.isTerminal() ? spec.commandLine().getErr() : null);
        try (Client client = cluster.connect();
                OutputStream target = TemporaryDisk.newOutputStream(snapshot)) {
            Iterator<SnapshotResponse> pieces =
                    MaintenanceGrpc.newBlockingStub(client.channel()).snapshot(SnapshotRequest.getDefaultInstance());
            LongConsumer received = progress.step("MiB downloaded:", 0);
            for (long bytes = 0; pieces.hasNext(); received.accept(bytes >> 20)) {
                ByteString piece = pieces.next().getBlob();
                piece.writeTo(target);
                bytes += piece.size();
            }
        } catch (StatusRuntimeException e) {
            throw new CommandException(
                    "cannot download a snapshot from " + String.join(",", cluster.endpoints()) + ": "
                            + Clients.reason(e),
                    e);
        } finally {
            progress.clear();
        }
    }
}
