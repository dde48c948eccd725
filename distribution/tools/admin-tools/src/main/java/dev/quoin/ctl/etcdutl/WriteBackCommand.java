package dev.quoin.ctl.etcdutl;

import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.offline.DirectoryOptions;
import dev.quoin.ctl.offline.OfflineMember;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "write-back",
        exitCodeOnInvalidInput = 1,
        description = {
            "Converts the data directory of a stopped Quoin member to etcd's format, in place.",
            "Writes and syncs member/snap/db, then removes Quoin's backend and checkpoints. The WAL is not changed."
                    + " If it is interrupted, run it again."
        })
final class WriteBackCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private DirectoryOptions directories = new DirectoryOptions();

    @Option(
            names = "--target-version",
            paramLabel = "X.Y",
            description = "The etcd version that will use the directory; must not be older than the cluster version"
                    + " (default: the cluster version).")
    private @Nullable String target;

    @Override
    public Integer call() throws IOException, CommandException {
        ClusterVersion version = target == null ? null : ClusterVersion.parse(target);
        OfflineMember member = directories.member().forEtcd().keepingOwners().requireReadable();
        spec.commandLine().getOut().println(new WriteBack(member, version).run());
        return 0;
    }
}
