package dev.quoin.ctl.archive;

import com.google.protobuf.ByteString;
import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.FutureRevisionException;
import dev.quoin.api.mvcc.KeyRange;
import dev.quoin.api.mvcc.RangeContent;
import dev.quoin.archiver.replay.Replica;
import dev.quoin.archiver.replay.Restorer;
import dev.quoin.archiver.replay.Scratch;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Point;
import dev.quoin.client.Keys;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.Commands;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.io.IOException;
import java.util.Base64;
import java.util.Map;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

@Command(
        name = "get",
        description = {
            "Prints the value that a key had at a point in time, byte for byte.",
            "It exits with status 1 if the key did not exist then."
        },
        mixinStandardHelpOptions = true)
final class GetCommand extends DecryptingCommand {

    @ArgGroup(multiplicity = "1")
    private TargetOptions point = new TargetOptions();

    @Mixin
    private TimelineOption timeline = new TimelineOption();

    @Parameters(paramLabel = "KEY", description = "The key whose value to print.")
    private String key = "";

    @Override
    int read(ArchiveStore store) throws IOException, CommandException {
        if (key.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "KEY is empty; give the key to read");
        }
        ByteString start = Keys.of(key);
        try (Scratch scratch = scratch();
                Replica replica = new Restorer(store, keys(), scratch, this).restore(target(point, timeline));
                KeyRange range = replica.keyValues().openRange(start, start.concat(Keys.of("\0")), 0)) {
            KeyValue pair = range.cursor(RangeContent.KEYS_AND_VALUES).next();
            if (pair == null) {
                throw new CommandException(Commands.printable(key) + " did not exist in " + replica.point()
                        + "; 'quoin archive log' shows when keys were written and deleted");
            }
            show(pair, replica.point());
        } catch (CompactedException | FutureRevisionException e) {
            throw new IllegalStateException("nothing else uses the replica", e);
        }
        return 0;
    }

    private void show(KeyValue pair, Point from) throws IOException {
        if (isJson()) {
            print(
                    "",
                    Map.of(
                            "value",
                                    Base64.getEncoder()
                                            .encodeToString(pair.getValue().toByteArray()),
                            "modRevision", pair.getModRevision(),
                            "lease", pair.getLease() == 0 ? "" : Long.toHexString(pair.getLease()),
                            "from", fields(from)));
            return;
        }
        note("The value in " + from + ", written in revision " + pair.getModRevision() + ":");
        // The command line's writer takes only text.
        pair.getValue().writeTo(System.out);
        if (Boolean.getBoolean("quoin.terminal")) {
            System.out.println();
        }
        if (System.out.checkError()) {
            throw new IOException("cannot write the value to standard output");
        }
    }
}
