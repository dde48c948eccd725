package dev.quoin.shell.commands;

import com.google.gson.JsonObject;
import dev.quoin.rpc.admin.ListBundlesRequest;
import dev.quoin.rpc.admin.ListSettingsProblemsRequest;
import dev.quoin.rpc.admin.StatusRequest;
import dev.quoin.rpc.admin.StatusResponse;
import dev.quoin.rpc.grpc.admin.AdminGrpc;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParentCommand;

@Command(
        name = "status",
        description =
                "Shows whether the member is serving, and if not, why. Exits with 1 if it is not, or if a component failed.",
        mixinStandardHelpOptions = true)
final class StatusCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init") // Set by picocli.
    private QuoinCommand quoin;

    private record Report(StatusResponse status, List<String> problems, List<String> failures) {}

    @Override
    public Integer call() throws Exception {
        Report report = quoin.target.query(stub ->
                new Report(stub.status(StatusRequest.getDefaultInstance()), settingsProblems(stub), failures(stub)));
        quoin.target.print(
                quoin.target.isJson() ? json(report) : table(report.status(), report.problems(), report.failures()));
        return report.status().getReady() && report.failures().isEmpty() ? 0 : 1;
    }

    private static List<String> failures(AdminGrpc.AdminBlockingStub stub) {
        return stub.listBundles(ListBundlesRequest.getDefaultInstance()).getBundlesList().stream()
                .filter(bundle -> bundle.getState().equals("failed"))
                .map(bundle -> bundle.getName() + ": " + bundle.getReason())
                .toList();
    }

    private static List<String> settingsProblems(AdminGrpc.AdminBlockingStub stub) {
        try {
            return stub.listSettingsProblems(ListSettingsProblemsRequest.getDefaultInstance())
                    .getProblemsList();
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
                // An older member does not check its settings.
                return List.of();
            }
            throw e;
        }
    }

    private static String json(Report report) {
        JsonObject object = MessageJson.json(report.status()).getAsJsonObject();
        object.add("settings_problems", MessageJson.json(report.problems()));
        object.add("failed_components", MessageJson.json(report.failures()));
        return object + "\n";
    }

    static String table(StatusResponse status, List<String> problems, List<String> failures) {
        TextTable table = new TextTable("MEMBER", status.getName());
        String serving = failures.isEmpty() ? "serving" : "degraded: a component failed";
        table.row("state", status.getReady() ? serving : "not serving: " + status.getReason());
        failures.forEach(failure -> table.row("failed", failure));
        problems.forEach(problem -> table.row("bad setting", problem));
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
