package dev.quoin.ctl.etcdhelper;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.ctl.Clients;
import dev.quoin.ctl.ClusterOptions;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.Commands;
import dev.quoin.gocompat.json.GoJson;
import dev.quoin.gocompat.pem.Certificates;
import dev.quoin.kubernetes.Decoder;
import dev.quoin.kubernetes.DecodingException;
import dev.quoin.kubernetes.StoredObject;
import dev.quoin.os.BlockingOutput;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command line of {@code bin/etcdhelper}. As with Go's flags, an option has one dash or two. */
@Command(
        name = "etcdhelper",
        exitCodeOnInvalidInput = 1,
        description = {
            "Lists and decodes what Kubernetes has stored in etcd or Quoin. It never writes.",
            "  ls [PREFIX]  List keys.",
            "  get KEY      Print an object's group, version and kind, and its JSON.",
            "  dump         Print all objects as one JSON array."
        })
public final class Etcdhelper implements Callable<Integer> {
    private static final Gson COMPACT =
            new GsonBuilder().serializeNulls().disableHtmlEscaping().create();
    private static final Gson PRETTY = COMPACT.newBuilder().setPrettyPrinting().create();
    private static final ByteString ROOT = Keys.of("/");

    private final PrintStream out;
    private final PrintStream err;

    @Option(
            names = {"-h", "-help", "--help"},
            usageHelp = true,
            description = "Show this help and exit.")
    boolean help;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions(ClusterOptions.Syntax.ETCDHELPER);

    @Parameters(paramLabel = "ACTION", description = "ls, get or dump, and its argument.")
    private List<String> words = new ArrayList<>();

    private Etcdhelper(PrintStream out, PrintStream err) {
        this.out = out;
        this.err = err;
    }

    public static void main(String[] arguments) {
        System.getProperties().putIfAbsent(Certificates.ACCEPT_PROPERTY, "true");
        Commands.silenceLibraries();
        PrintStream out =
                new PrintStream(new BufferedOutputStream(BlockingOutput.of(FileDescriptor.out)), false, UTF_8);
        System.exit(run(out, System.err, arguments));
    }

    static int run(PrintStream out, PrintStream err, String... arguments) {
        return commandLine(out, err).execute(arguments);
    }

    /** The parser. */
    public static CommandLine commandLine(PrintStream out, PrintStream err) {
        return Commands.parser(new Etcdhelper(out, err)).setPosixClusteredShortOptionsAllowed(false);
    }

    @Override
    public Integer call() {
        String endpoint = "";
        try {
            checkAction();
            try (Client client = cluster.connect()) {
                endpoint = String.join(",", client.endpoints());
                switch (words.get(0)) {
                    case "ls" -> list(client);
                    case "get" -> get(client);
                    default -> dump(client);
                }
            }
            if (out.checkError()) {
                throw new IOException("cannot write to standard output");
            }
            return 0;
        } catch (IOException | CommandException e) {
            err.println("ERROR: " + Commands.message(e));
        } catch (CompletionException e) {
            out.flush();
            err.println("ERROR: " + words.get(0) + "-ing from " + endpoint + ": " + Clients.reason(e));
        }
        return 1;
    }

    private void checkAction() throws CommandException {
        boolean valid =
                switch (words.isEmpty() ? "" : words.get(0)) {
                    case "ls" -> words.size() <= 2;
                    case "get" -> words.size() == 2;
                    case "dump" -> words.size() == 1;
                    default -> false;
                };
        if (!valid) {
            throw new CommandException("you need to specify action: dump or ls [<key>] or get <key>");
        }
    }

    private void list(Client client) {
        boolean all = words.size() == 1 || words.get(1).isEmpty();
        ByteString from = all ? ROOT : Keys.of(words.get(1));
        new Pages(client).keys(from, all ? Keys.UNBOUNDED : Keys.prefixEnd(from), found -> {
            out.writeBytes(found.toByteArray());
            out.write('\n');
        });
    }

    private void get(Client client) throws IOException {
        Decoder decoder = new Decoder();
        client.get(words.get(1)).join().flatMap(pair -> decode(decoder, pair)).ifPresent(object -> {
            out.println(object.group() + "/" + object.version() + ", Kind=" + object.kind());
            out.println(text(PRETTY, object.json()));
        });
    }

    private void dump(Client client) throws IOException {
        Decoder decoder = new Decoder();
        boolean[] any = {false};
        new Pages(client)
                .descending(
                        ROOT,
                        Keys.prefixEnd(ROOT),
                        pair -> decode(decoder, pair).ifPresent(object -> {
                            out.print(any[0] ? ",\n  " : "[\n  ");
                            out.print(text(PRETTY, element(pair, object)).replace("\n", "\n  "));
                            any[0] = true;
                        }));
        out.println(any[0] ? "\n]" : "[]");
    }

    private static JsonObject element(KeyValue pair, StoredObject object) {
        JsonObject type = new JsonObject();
        type.addProperty("Group", object.group());
        type.addProperty("Version", object.version());
        type.addProperty("Kind", object.kind());
        JsonObject element = new JsonObject();
        element.addProperty("key", pair.getKey().toStringUtf8());
        element.addProperty("value", text(COMPACT, object.json()) + "\n");
        element.addProperty("gkv", text(COMPACT, type));
        element.addProperty("create_revision", pair.getCreateRevision());
        element.addProperty("mod_revision", pair.getModRevision());
        element.addProperty("version", pair.getVersion());
        if (pair.getLease() != 0) {
            element.addProperty("lease", pair.getLease());
        }
        return element;
    }

    private Optional<StoredObject> decode(Decoder decoder, KeyValue pair) {
        try {
            return Optional.of(decoder.decode(pair.getValue()));
        } catch (DecodingException e) {
            err.println("WARN: unable to decode "
                    + Commands.printable(pair.getKey().toStringUtf8()) + ": " + e.getMessage());
            return Optional.empty();
        }
    }

    /** Go escapes these three, which only strings can contain. */
    private static String text(Gson gson, JsonObject json) {
        return GoJson.escapeHtml(gson.toJson(json));
    }
}
