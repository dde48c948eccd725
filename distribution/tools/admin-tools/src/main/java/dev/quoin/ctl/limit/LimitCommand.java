package dev.quoin.ctl.limit;

import dev.quoin.client.Client;
import dev.quoin.ctl.ClusterOptions;
import dev.quoin.ctl.CommandException;
import dev.quoin.rpc.mvccpb.KeyValue;
import dev.quoin.shell.commands.QuoinCommand;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code quoin limit}. */
@Command(
        name = "limit",
        description = {
            "Sets, lists and removes storage limits of key prefixes and request limits of users.",
            "It connects to --endpoints; if authentication is enabled, --user must have the root"
                    + " role. Only members that have the limits feature enforce the limits."
        },
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true)
public final class LimitCommand {
    private static final long MAXIMUM_MAX = 999_999_999_999_999_999L;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** What a limit is for. */
    static final class Subject {
        @Option(names = "--prefix", paramLabel = "PREFIX", description = "Select the limits of this key prefix.")
        private @Nullable String prefix;

        @Option(names = "--for-user", paramLabel = "NAME", description = "Select the limits of this user.")
        private @Nullable String user;

        @Option(
                names = "--all-users",
                description = "Select the default limits, which apply separately to each user without the root role."
                        + " A user's own limits take precedence.")
        private boolean allUsers;

        String key(CommandSpec spec) {
            String name = prefix == null ? user : prefix;
            if (allUsers && name == null) {
                return LimitKeys.DEFAULT;
            } else if (allUsers || name == null || name.isEmpty() || (prefix != null && user != null)) {
                throw new ParameterException(
                        spec.commandLine(),
                        "give either --prefix or --for-user, with a value that is not empty, or --all-users");
            }
            return (prefix == null ? LimitKeys.USERS : LimitKeys.PREFIXES) + name;
        }
    }

    static final class Maxima {
        @Option(names = "--keys", paramLabel = "N", description = "Maximum number of keys with the prefix.")
        private @Nullable Long keys;

        @Option(
                names = "--bytes",
                paramLabel = "SIZE",
                converter = ByteCount.class,
                description =
                        "Maximum total size of the keys and values with the prefix, excluding history, such as 100MiB.")
        private @Nullable Long bytes;

        @Option(
                names = "--requests-per-second",
                paramLabel = "N",
                description = "Maximum number of requests per second from the user, on each member.")
        private @Nullable Long requestsPerSecond;

        @Option(
                names = "--watchers",
                paramLabel = "N",
                description = "Maximum number of watchers of the user, on each member.")
        private @Nullable Long watchers;
    }

    @Command(
            name = "set",
            description = "Sets limits. A value of 0 means no limit; limits that you omit are not changed.",
            mixinStandardHelpOptions = true)
    void set(@Mixin Subject subject, @Mixin Maxima given, @Mixin ClusterOptions cluster)
            throws IOException, CommandException {
        CommandSpec set = subcommand("set");
        String key = subject.key(set);
        Map<String, Long> ofPrefix = given("keys", given.keys, "bytes", given.bytes);
        Map<String, Long> ofUser = given("requestsPerSecond", given.requestsPerSecond, "watchers", given.watchers);
        Map<String, Long> maxima = subject.prefix == null ? ofUser : ofPrefix;
        if (maxima.isEmpty() || ofPrefix.isEmpty() == ofUser.isEmpty()) {
            throw new ParameterException(
                    set.commandLine(),
                    "--prefix takes --keys and --bytes; --for-user and --all-users take --requests-per-second and --watchers");
        }
        if (maxima.values().stream().anyMatch(max -> max < 0 || max > MAXIMUM_MAX)) {
            throw new ParameterException(set.commandLine(), "a limit must be between 0, for none, and " + MAXIMUM_MAX);
        }
        try (Client client = cluster.connect()) {
            new LimitKeys(client).set(key, maxima);
            if (subject.prefix == null) {
                List<String> users = subject.user == null ? List.of() : List.of(subject.user);
                new LimitedUsers(client).warnings(users).forEach(this::warn);
            }
            LimitPages.read(client, cluster).unenforced.forEach(this::warn);
        }
        print(isJson() ? "{}\n" : "OK\n");
    }

    @Command(
            name = "remove",
            description = "Removes the limits of a prefix or a user, or the default limits of all users.",
            mixinStandardHelpOptions = true)
    void remove(@Mixin Subject subject, @Mixin ClusterOptions cluster) throws IOException, CommandException {
        String key = subject.key(subcommand("remove"));
        try (Client client = cluster.connect()) {
            if (!new LimitKeys(client).remove(key)) {
                throw new CommandException("there is no such limit; see 'quoin limit list'");
            }
        }
        print(isJson() ? "{}\n" : "OK\n");
    }

    @Command(name = "list", description = "Lists the limits and the current usage.", mixinStandardHelpOptions = true)
    void list(@Mixin ClusterOptions cluster) throws IOException, CommandException {
        try (Client client = cluster.connect()) {
            LimitKeys keys = new LimitKeys(client);
            List<KeyValue> prefixes = keys.list(LimitKeys.PREFIXES);
            LimitPages pages = LimitPages.read(client, cluster);
            LimitList list = new LimitList(this::warn, pages);
            prefixes.forEach(list::addPrefix);
            keys.defaults().ifPresent(list::setDefaults);
            keys.list(LimitKeys.USERS).forEach(list::addUser);
            if (keys.areIgnored()) {
                warn(LimitKeys.NOT_RESERVED);
            }
            if (list.limitsUsers()) {
                new LimitedUsers(client).warnings(list.userNames()).forEach(this::warn);
            }
            if (list.limitsUsers() || !prefixes.isEmpty()) {
                pages.unenforced.forEach(this::warn);
                pages.unread.forEach(this::warn);
            }
            print(isJson() ? list.json() + "\n" : list.tables());
        }
    }

    private void warn(String text) {
        spec.commandLine().getErr().println("quoin: warning: " + text);
        spec.commandLine().getErr().flush();
    }

    private static Map<String, Long> given(
            String first, @Nullable Long ofFirst, String second, @Nullable Long ofSecond) {
        Map<String, Long> maxima = new TreeMap<>();
        if (ofFirst != null) {
            maxima.put(first, ofFirst);
        }
        if (ofSecond != null) {
            maxima.put(second, ofSecond);
        }
        return maxima;
    }

    private CommandSpec subcommand(String name) {
        return Objects.requireNonNull(spec.subcommands().get(name)).getCommandSpec();
    }

    private boolean isJson() {
        return spec.root().userObject() instanceof QuoinCommand quoin && quoin.isJson();
    }

    private void print(String text) {
        spec.commandLine().getOut().print(text);
        spec.commandLine().getOut().flush();
    }
}
