package dev.quoin.ctl.etcdutl;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.snapshot.StoredSnapshot;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.offline.DirectoryOptions;
import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.rpc.etcdserverpb.Request;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "v2store",
        description = "Checks a stopped member's newest snapshot and the WAL after it for v2 data. Fails if"
                + " there is any, because etcd 3.6 does not start with it.")
final class CheckV2StoreCommand extends OfflineCommand {
    @Mixin
    private DirectoryOptions directories = new DirectoryOptions();

    @Override
    void run() throws IOException, CommandException {
        OfflineMember member = directories.member().requireReadable();
        StoppedMember.requireLog(member);
        StoppedMember.requireStopped(member);
        Optional<StoredSnapshot> snapshot = member.snapshots()
                .newestStored(member.snapDirectory(), member.logs().marks(member.walDirectory()));
        boolean inTree = hasData(member.tree(snapshot));
        boolean inLog = false;
        try (WriteAheadLog log = member.logs().open(member.walDirectory(), StoppedMember.mark(snapshot))) {
            for (Entry entry : log.takeContent().entries()) {
                inLog |= HighestVersion.hasV2Entry(List.of(entry)) && !isMetadata(Request.parseFrom(entry.data()));
            }
        }
        if (inLog) {
            throw new CommandException(
                    "detected custom v2 content in " + (inTree ? "both v2store and " : "") + "WAL records");
        }
        if (inTree) {
            throw new CommandException("detected custom content in v2store");
        }
        out().println("No custom content found in both v2store and WAL records.");
    }

    private static boolean isMetadata(Request request) {
        return request.getMethod().equals("PUT")
                && request.getPath().matches("/0/(version|members/[0-9a-fA-F]{1,16}/attributes)");
    }

    private static boolean hasData(V2Store tree) {
        return Stream.of("/1", "/2/users", "/2/roles").anyMatch(directory -> {
            try {
                return !tree.get(directory, false, false).node().nodes().isEmpty();
            } catch (V2Exception missing) {
                return false;
            }
        });
    }
}
