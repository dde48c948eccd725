package dev.quoin.shell;

import dev.quoin.api.operations.OperationException;
import dev.quoin.rpc.grpc.admin.AdminGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.felix.service.command.Descriptor;

/**
 * The commands of the scope {@code quoin}; Gogo finds the methods by name. They print their output, because Karaf does
 * not show a returned value when a single command is run over SSH.
 */
public final class GogoCommands {
    static final List<String> NAMES = List.of(
            "status",
            "bundles",
            "bundle",
            "backend",
            "defrag",
            "rewrite",
            "follow",
            "cancel",
            "features",
            "backends",
            "defragment",
            "members",
            "snapshot");

    private static final String SEE_HELP = "see --help";
    private static final List<String> HELP = List.of("--help", "-h");

    private final AdminGrpc.AsyncService admin;
    private final MemberTracker member;
    private final String version;

    GogoCommands(AdminGrpc.AsyncService admin, MemberTracker member, String version) {
        this.admin = admin;
        this.member = member;
        this.version = version;
    }

    @Descriptor("shows whether the member is serving, and if not, why")
    public void status(@Descriptor(SEE_HELP) String[] arguments) throws OperationException {
        run("status", arguments);
    }

    @Descriptor("lists the bundles with their versions and states")
    public void bundles(@Descriptor(SEE_HELP) String[] arguments) throws OperationException {
        run("bundles", arguments);
    }

    @Descriptor("installs, uninstalls, stops, starts, updates or reverts a bundle")
    public void bundle(@Descriptor(SEE_HELP) String[] arguments) throws OperationException {
        run("bundle", arguments);
    }

    @Descriptor("lists the storage engines, or switches to another one while serving")
    public void backend(@Descriptor(SEE_HELP) String[] arguments) throws OperationException {
        run("backend", arguments);
    }

    @Descriptor("defragments the store while serving")
    public void defrag(@Descriptor(SEE_HELP) String[] arguments) throws OperationException {
        run("defrag", arguments);
    }

    @Descriptor("writes the data directory anew through the present providers, while serving")
    public void rewrite(@Descriptor(SEE_HELP) String[] arguments) throws OperationException {
        run("rewrite", arguments);
    }

    @Descriptor("shows the progress of the running backend switch or defragmentation, or the last result")
    public void follow(@Descriptor(SEE_HELP) String[] arguments) throws OperationException {
        run("follow", arguments);
    }

    @Descriptor("cancels the running backend switch or defragmentation")
    public void cancel(@Descriptor(SEE_HELP) String[] arguments) throws OperationException {
        run("cancel", arguments);
    }

    @Descriptor("lists the installed features")
    public void features(@Descriptor(SEE_HELP) String[] arguments) throws OperationException {
        run("features", arguments);
    }

    @Descriptor("the same as quoin:backend list")
    public void backends(@Descriptor(SEE_HELP) String[] arguments) throws OperationException {
        run("backend list", arguments);
    }

    @Descriptor("the same as quoin:defrag")
    public void defragment(@Descriptor(SEE_HELP) String[] arguments) throws OperationException {
        run("defrag", arguments);
    }

    @Descriptor("lists the members of the cluster")
    public void members(@Descriptor("this command takes no arguments") String[] arguments) throws OperationException {
        if (accepts(arguments, 0, "Usage: quoin:members\nLists the members of the cluster.")) {
            System.out.print(member.members());
        }
    }

    @Descriptor("saves a snapshot in etcd's format")
    public void snapshot(@Descriptor("the file to write") String[] arguments) throws OperationException, IOException {
        if (accepts(arguments, 1, "Usage: quoin:snapshot FILE\nSaves a snapshot in etcd's format.")) {
            System.out.println(member.snapshot(Path.of(arguments[0])));
        }
    }

    private void run(String command, String[] arguments) throws OperationException {
        String[] words = Stream.concat(Stream.of(command.split(" ", -1)), Stream.of(arguments))
                .toArray(String[]::new);
        new LocalCommand(admin).execute(version, words);
    }

    /** False if help was asked for, and printed. */
    private static boolean accepts(String[] arguments, int count, String usage) throws OperationException {
        if (Stream.of(arguments).anyMatch(HELP::contains)) {
            System.out.println(usage);
            return false;
        }
        if (arguments.length != count) {
            throw new OperationException("invalid arguments\n" + usage, "");
        }
        return true;
    }
}
