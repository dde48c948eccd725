package dev.quoin.ctl.rebuild;

import dev.quoin.ctl.ClusterOptions;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.offline.DirectoryOptions;
import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.GoDuration;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command line of {@code etcdutl rebuild}. */
@Command(
        name = "rebuild",
        exitCodeOnInvalidInput = 1,
        sortOptions = false,
        description = {
            "Replaces a member's corrupt database with a copy from another member, so that a"
                    + " member that was fenced for corruption serves again.",
            "The member may be running: it installs the copy within seconds, and keeps its WAL and"
                    + " its ID. The replaced data is set aside. If the WAL is lost or of another history, or the cluster no longer knows the member, the member"
                    + " is removed and added again.",
            "One reachable member among --endpoints is enough."
        })
public final class RebuildCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private DirectoryOptions directories = new DirectoryOptions();

    @Option(
            names = "--from",
            paramLabel = "URL",
            description = "Client URL of the member to copy from; required if the other members' data differs.")
    private @Nullable String from;

    @Option(
            names = "--member",
            paramLabel = "NAME",
            description = "Name or ID of the member to rebuild; required if its WAL is lost.")
    private @Nullable String member;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            defaultValue = "600",
            description = "How long to wait for the member, as a number of seconds or a duration such as 1m"
                    + " (default: ${DEFAULT-VALUE}).")
    private String timeout = "";

    @Mixin
    private ClusterOptions cluster = new ClusterOptions(ClusterOptions.Syntax.ETCDUTL);

    @Override
    public Integer call() throws IOException, CommandException {
        PrintWriter out = spec.commandLine().getOut();
        try {
            out.println(new Rebuild(directories.member().requireReadable(), options(), out::println).run());
            return 0;
        } catch (StatusRuntimeException e) {
            throw new CommandException("a member returned an error: " + Refusal.text(e), e);
        }
    }

    RebuildOptions options() throws CommandException {
        String scheme = cluster.tls() == null ? "http://" : "https://";
        return new RebuildOptions(
                cluster.endpoints().stream()
                        .map(endpoint -> url(scheme, endpoint))
                        .toList(),
                from == null ? null : url(scheme, from),
                member,
                cluster,
                timeout());
    }

    private static String url(String scheme, String endpoint) {
        return endpoint.contains("://") ? endpoint : scheme + endpoint;
    }

    private Duration timeout() throws CommandException {
        String problem = "--timeout: " + timeout + " is not a number of seconds or a duration such as 1m";
        if (timeout.startsWith("-")) {
            throw new CommandException(problem);
        }
        try {
            return GoDuration.parse(timeout.matches("\\d+") ? timeout + "s" : timeout);
        } catch (FlagValueException e) {
            throw new CommandException(problem, e);
        }
    }
}
