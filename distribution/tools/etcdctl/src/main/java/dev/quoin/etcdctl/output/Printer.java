package dev.quoin.etcdctl.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.GoText;
import dev.quoin.etcdctl.cli.Terminal;
import dev.quoin.etcdctl.cli.Utf8;
import dev.quoin.gocompat.text.Table;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Prints a result in the format that {@code --write-out} names. */
public final class Printer {
    private final Terminal terminal;
    private final String format;
    private final boolean hex;
    private final int level;

    public Printer(Terminal terminal, String format, boolean hex) {
        if (!List.of("simple", "json", "table", "fields", "protobuf").contains(format)) {
            throw Exit.error(Exit.BAD_FEATURE, "unsupported output format");
        }
        this.terminal = terminal;
        this.format = format;
        this.hex = hex;
        this.level = terminal.level();
    }

    public boolean is(String name) {
        return format.equals(name);
    }

    public boolean hex() {
        return hex;
    }

    /** A result without any format yet. */
    public Result result() {
        return new Result();
    }

    /** A response that has the formats json and protobuf. */
    public Result result(Message response) {
        return new Result().json(() -> Json.of(response, level)).protobuf(response);
    }

    /** The formats that a result has. Any other is refused. */
    public final class Result {
        private final Map<String, Runnable> formats = new HashMap<>();

        public Result simple(Runnable print) {
            formats.put("simple", print);
            return this;
        }

        public Result simple(String line) {
            return simple(() -> terminal.println(line));
        }

        public Result fields(Runnable print) {
            formats.put("fields", print);
            return this;
        }

        public Result json(Supplier<@Nullable Object> value) {
            formats.put("json", () -> terminal.printJson(value.get()));
            return this;
        }

        public Result protobuf(Message message) {
            formats.put("protobuf", () -> terminal.write(message.toByteString()));
            return this;
        }

        /** A grid for the format table, and its rows with commas for the format simple. */
        public Result table(List<String> header, List<List<String>> rows) {
            formats.put("table", () -> Table.lines(header, rows, level).forEach(terminal::println));
            return simple(() -> rows.forEach(row -> terminal.println(String.join(", ", row))));
        }

        public void print() {
            Runnable print = formats.get(format);
            if (print == null) {
                throw Exit.error(Exit.BAD_FEATURE, format + " not supported as output format");
            }
            synchronized (terminal) {
                print.run();
                terminal.flush();
            }
        }
    }

    /** A key and its value, a line each. */
    public void keyValue(KeyValue kv, boolean valueOnly) {
        for (ByteString bytes : valueOnly ? List.of(kv.getValue()) : List.of(kv.getKey(), kv.getValue())) {
            terminal.write(hex ? Utf8.bytes(HexFormat.of().withPrefix("\\x").formatHex(bytes.toByteArray())) : bytes);
            terminal.println("");
        }
    }

    public void field(String name, Object value) {
        terminal.println("\"" + name + "\" : " + value);
    }

    public void quotedField(String name, ByteString value) {
        field(name, GoText.quote(Utf8.text(value)));
    }

    /** A cluster's or member's id. */
    public void idField(String name, long id) {
        field(name, hex && level >= 6 ? Long.toHexString(id) : Long.toUnsignedString(id));
    }

    public void leaseField(String name, long id) {
        field(name, hex && level >= 6 ? lease(id) : Long.toString(id));
    }

    public static String lease(long id) {
        return id < 0 ? "-%015x".formatted(-id) : HexFormat.of().toHexDigits(id);
    }

    public void headerFields(ResponseHeader header) {
        idField("ClusterID", header.getClusterId());
        idField("MemberID", header.getMemberId());
        if (level < 6 || header.getRevision() > 0) {
            field("Revision", header.getRevision());
        }
        field("RaftTerm", header.getRaftTerm());
    }

    public void keyValueFields(String prefix, KeyValue kv) {
        quotedField(prefix + "Key", kv.getKey());
        field(prefix + "CreateRevision", kv.getCreateRevision());
        field(prefix + "ModRevision", kv.getModRevision());
        field(prefix + "Version", kv.getVersion());
        quotedField(prefix + "Value", kv.getValue());
        leaseField(prefix + "Lease", kv.getLease());
    }
}
