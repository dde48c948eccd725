package dev.quoin.launcher.flags;

import dev.quoin.settings.flags.Flag;
import dev.quoin.settings.flags.FlagTable;
import dev.quoin.settings.flags.Kind;
import dev.quoin.settings.flags.Level;
import java.util.Arrays;
import java.util.stream.Collectors;

/** The output of {@code --help} and {@code --version}, and the usage after an invalid command line. */
final class Usage {
    static final String SHORT = """
            Usage:

              etcd [flags]
                Start a member.

              etcd --version
                Print the version that this member announces.

              etcd -h | --help
                Explain all flags.

              etcd gateway start | grpc-proxy start [flags]
                Start a TCP gateway or a gRPC proxy; --help lists their flags.

              etcd --config-file FILE
                Start a member with the settings in a YAML file; etcd's other flags and variables are then ignored.
            """;

    private static final String INTRODUCTION = """

            The flags to begin with:

              --name NAME                      This member's name.
              --data-dir DIR                   Where it keeps its data; by default NAME.etcd.
              --members NAME=URL,...           The names and peer URLs of all members of a cluster.
              --auto-compaction-retention 1h   Keep one hour of history, so that the store does not fill up.
              --enable-console                 Serve the web console under /console/ on the client port.

            Start a single member, which serves clients on http://localhost:2379:

              etcd --auto-compaction-retention 1h --enable-console

            Start member a of three. With --members, compaction is on, and the client port is the peer port minus one:

              etcd --name a --members a=http://10.0.0.1:2380,b=http://10.0.0.2:2380,c=http://10.0.0.3:2380

            A flag starts with one dash or two. Write its value after = or a space; for a boolean flag, only after =
            (--pre-vote=false). Each flag has an environment variable, such as ETCD_DATA_DIR for --data-dir;
            setting both is an error. Durations are written as 300ms, 5s or 1h30m. Lists are separated by commas.

            Each flag below is followed by its default in quotes. Version numbers, as in (from 3.6), are the values
            of --compatibility-level at which a flag or a default applies.

            """;

    private Usage() {}

    /** Every flag with its default and one sentence, by groups. */
    static String help(FlagTable table) {
        StringBuilder out = new StringBuilder(INTRODUCTION);
        String group = "";
        for (Flag flag : table.all()) {
            if (!flag.group().equals(group)) {
                group = flag.group();
                out.append(out.length() == INTRODUCTION.length() ? "" : "\n")
                        .append(group)
                        .append(":\n");
            }
            flag(out, flag);
        }
        return out.toString();
    }

    private static void flag(StringBuilder out, Flag flag) {
        out.append("  --").append(flag.name());
        if (flag.kind() != Kind.BOOLS) {
            out.append(" '").append(defaults(flag)).append('\'');
        }
        out.append("\n    ").append(flag.help());
        if (flag.kind() == Kind.CHOICE) {
            out.append(" One of: ").append(String.join(", ", flag.choices())).append('.');
        }
        if (flag.first() != Level.V3_4 || flag.last() != Level.V3_7) {
            out.append(" (").append(levels(flag)).append(')');
        }
        out.append(
                switch (flag.status()) {
                    case SUPPORTED -> "\n";
                    case IGNORED -> flag.kind() == Kind.BOOLS ? "\n" : " [ignored]\n";
                });
    }

    private static String levels(Flag flag) {
        if (flag.first() == flag.last()) {
            return flag.first().toString();
        }
        return flag.last() == Level.V3_7 ? "from " + flag.first() : flag.first() + " to " + flag.last();
    }

    private static String defaults(Flag flag) {
        return flag.defaults().entrySet().stream()
                .map(entry -> switch (entry.getKey()) {
                    case V3_3 -> "at 3.3 " + (entry.getValue().isEmpty() ? "none" : entry.getValue());
                    case V3_4 -> entry.getValue();
                    default -> "from " + entry.getKey() + " " + entry.getValue();
                })
                .collect(Collectors.joining(", "));
    }

    /** Four lines, as etcd prints them. The line for Go's version names Java instead. */
    static String version(Level level, String release, String revision) {
        String architecture =
                switch (System.getProperty("os.arch", "")) {
                    case "x86_64" -> "amd64";
                    case "aarch64" -> "arm64";
                    default -> System.getProperty("os.arch", "unknown");
                };
        String system = System.getProperty("os.name", "unknown").toLowerCase(java.util.Locale.ROOT);
        return String.join(
                        "\n",
                        Arrays.asList(
                                "etcd Version: " + level.announced(),
                                "Git SHA: " + revision,
                                "Go Version: none (Quoin " + release + " on Java "
                                        + Runtime.version().feature() + ")",
                                "Go OS/Arch: " + system.replaceAll("[^a-z].*", "") + "/" + architecture))
                + "\n";
    }
}
