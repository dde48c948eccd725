package dev.quoin.ctl.quoin;

import dev.quoin.ctl.TextTable;
import dev.quoin.rpc.admin.StatusRequest;
import dev.quoin.rpc.admin.StatusResponse;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParentCommand;

@Command(
        name = "status",
        description = "Shows whether the member is serving, and if not, why.",
        mixinStandardHelpOptions = true)
final class StatusCommand implements Callable<Integer> {
    @ParentCommand
    private Quoin quoin = new Quoin();

    @Override
    public Integer call() throws Exception {
        quoin.target.ask(stub -> stub.status(StatusRequest.getDefaultInstance()), StatusCommand::table);
        return 0;
    }

    static String table(StatusResponse status) {
        TextTable table = new TextTable("MEMBER", status.getName());
        table.row("state", status.getReady() ? "serving" : "not serving: " + status.getReason());
        table.row("data directory", status.getDataDir());
        // The zeros of a member that is away would read as a store that has lost everything.
        if (!status.getMemberId().isEmpty()) {
            table.row("version", status.getVersion());
            table.row("id", status.getMemberId());
            table.row("leader", leader(status));
            table.row("term, applied index", status.getTerm() + ", " + status.getAppliedIndex());
            table.row("revision", Long.toString(status.getRevision()));
            table.row("backend", status.getBackend());
            table.row("size, in use", Sizes.bytes(status.getSizeOnDisk()) + ", " + Sizes.bytes(status.getSizeInUse()));
        }
        if (status.hasOperation()) {
            table.row(
                    "in progress",
                    status.getOperation().getOperation() + ": "
                            + status.getOperation().getStep());
        }
        return table.toString();
    }

    private static String leader(StatusResponse status) {
        if (status.getLeaderId().isEmpty()) {
            return "none";
        }
        return status.getLeaderId() + (status.getLeaderId().equals(status.getMemberId()) ? " (this member)" : "");
    }
}
