package dev.quoin.shell.commands;

import com.google.gson.JsonObject;
import dev.quoin.rpc.admin.Filter;
import dev.quoin.rpc.admin.ListBundlesRequest;
import dev.quoin.rpc.admin.ListClusterProblemsRequest;
import dev.quoin.rpc.admin.ListFiltersRequest;
import dev.quoin.rpc.admin.ListProvidersRequest;
import dev.quoin.rpc.admin.ListProvidersResponse;
import dev.quoin.rpc.admin.ListSettingsProblemsRequest;
import dev.quoin.rpc.admin.Provider;
import dev.quoin.rpc.admin.StatusRequest;
import dev.quoin.rpc.admin.StatusResponse;
import dev.quoin.rpc.grpc.admin.AdminGrpc;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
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

    @Option(
            names = "--check",
            description = "Also report that as an error, which fails a script in a container's shell.")
    private boolean check;

    private record Report(
            StatusResponse status,
            List<String> problems,
            List<String> failures,
            List<Filter> filters,
            ListProvidersResponse provided,
            List<String> warnings) {

        /** The providers that are not Quoin's own. */
        List<Provider> providers() {
            return provided.getProvidersList().stream()
                    .filter(provider -> !provider.getOwn())
                    .toList();
        }
    }

    @Override
    public Integer call() throws Exception {
        Report report = quoin.target.query(stub -> new Report(
                stub.status(StatusRequest.getDefaultInstance()),
                settingsProblems(stub),
                failures(stub),
                filters(stub),
                stub.listProviders(ListProvidersRequest.getDefaultInstance()),
                clusterProblems(stub)));
        quoin.target.print(quoin.target.isJson() ? json(report) : table(report));
        boolean well = report.status().getReady() && report.failures().isEmpty();
        if (check && !well) {
            quoin.errors().println(report.status().getReady() ? "a component failed" : "the member is not serving");
        }
        return well ? 0 : 1;
    }

    private static List<String> failures(AdminGrpc.AdminBlockingStub stub) {
        return stub.listBundles(ListBundlesRequest.getDefaultInstance()).getBundlesList().stream()
                .filter(bundle -> bundle.getState().equals("failed"))
                .map(bundle -> bundle.getName() + ": " + bundle.getReason())
                .toList();
    }

    private static List<String> settingsProblems(AdminGrpc.AdminBlockingStub stub) {
        return stub.listSettingsProblems(ListSettingsProblemsRequest.getDefaultInstance())
                .getProblemsList();
    }

    private static List<String> clusterProblems(AdminGrpc.AdminBlockingStub stub) {
        return stub.listClusterProblems(ListClusterProblemsRequest.getDefaultInstance())
                .getProblemsList();
    }

    private static List<Filter> filters(AdminGrpc.AdminBlockingStub stub) {
        return stub.listFilters(ListFiltersRequest.getDefaultInstance()).getFiltersList();
    }

    private static String json(Report report) {
        JsonObject object = MessageJson.json(report.status()).getAsJsonObject();
        object.add("settings_problems", MessageJson.json(report.problems()));
        object.add("failed_components", MessageJson.json(report.failures()));
        object.add("filters", MessageJson.json(report.filters()));
        object.add("providers", MessageJson.json(report.providers()));
        object.add("provider_notes", MessageJson.json(report.provided().getNotesList()));
        object.add("cluster_problems", MessageJson.json(report.warnings()));
        return object + "\n";
    }

    private static String table(Report report) {
        StatusResponse status = report.status();
        List<String> failures = report.failures();
        TextTable table = new TextTable("MEMBER", status.getName());
        String serving = failures.isEmpty() ? "serving" : "degraded: a component failed";
        table.row("state", status.getReady() ? serving : "not serving: " + status.getReason());
        failures.forEach(failure -> table.row("failed", failure));
        report.problems().forEach(problem -> table.row("bad setting", problem));
        report.warnings().forEach(warning -> table.row("warning", warning.replaceAll("\\p{Cc}", " ")));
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
        report.providers().forEach(provider -> table.row("provider", describe(provider)));
        report.provided().getNotesList().forEach(note -> table.row("files", note.replaceAll("\\p{Cc}", " ")));
        for (Filter filter : report.filters()) {
            table.row("filter", describe(filter));
            if (!filter.getProblem().isEmpty() && !status.getReason().contains(filter.getProblem())) {
                table.row("", filter.getProblem());
            }
        }
        if (status.hasOperation()) {
            table.row(
                    "in progress",
                    status.getOperation().getOperation() + ": "
                            + status.getOperation().getStep());
        }
        return table.toString();
    }

    private static String describe(Provider provider) {
        String role =
                switch (provider.getRole()) {
                    case "wraps" -> "wraps the next provider";
                    case "serves" -> "in use";
                    default -> "not in use";
                };
        return provider.getService() + ": " + provider.getBundle() + " " + provider.getVersion() + ", ranking "
                + provider.getRanking() + ", " + role;
    }

    private static String describe(Filter filter) {
        String name = filter.getBundle() + (filter.getName().isEmpty() ? "" : " (" + filter.getName() + ")");
        return String.format(
                Locale.ROOT,
                "%s: %s%s; %d calls, %d refusals, %.2f ms a call",
                name,
                filter.getState(),
                filter.getRequired() ? ", required" : "",
                filter.getCalls(),
                filter.getRefusals(),
                filter.getNanos() / 1e6 / Math.max(1, filter.getCalls()));
    }

    private static String leader(StatusResponse status) {
        if (status.getLeaderId().isEmpty()) {
            return "none";
        }
        return status.getLeaderId() + (status.getLeaderId().equals(status.getMemberId()) ? " (this member)" : "");
    }
}
