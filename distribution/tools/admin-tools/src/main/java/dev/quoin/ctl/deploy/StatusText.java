package dev.quoin.ctl.deploy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quoin.ctl.Commands;
import dev.quoin.deploy.format.ClusterReport;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Inspection;
import dev.quoin.deploy.format.Json;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.format.Peer;
import dev.quoin.deploy.format.Progress;
import dev.quoin.shell.commands.TextTable;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Describes a {@link ClusterReport} for people. */
record StatusText(ClusterReport report) {
    static String state(Peer member) {
        Progress progress = member.progress();
        return switch (member.contact()) {
            case UNMANAGED -> "does not follow deployments (it is etcd, or has no --deploy-public-keys)";
            case SUSPECT, DOWN -> progress.equals(Progress.NONE) ? "does not answer" : "has no leader, or is starting";
            case FOLLOWS ->
                progress.state()
                        + (progress.holdsClients() ? ", not serving clients" : "")
                        + (progress.activity().isEmpty() ? "" : ": " + Commands.printable(progress.activity()));
        };
    }

    /** Returns whether a member serves with what the rollout's outcome demands. */
    boolean isSettled(Peer member) {
        return report.outcome() != Outcome.ROLLING
                && member.hasReached(report.signed().digest(), report.outcome())
                && !member.progress().holdsClients();
    }

    /** Returns whether applying the deployment again would find nothing to repair on the members that follow it. */
    boolean isConverged() {
        return report.keyProblem().isEmpty()
                && report.verified() != ClusterReport.Verified.NO
                && report.members().stream().filter(Peer::follows).allMatch(this::isSettled)
                && report.inspections().values().stream()
                        .allMatch(inspection -> inspection.differences().isEmpty());
    }

    /** Returns whether every member runs what is in force, and none of their plugins fails. */
    boolean isHealthy() {
        return isConverged()
                && report.members().stream().allMatch(Peer::follows)
                && report.inspections().values().stream()
                        .allMatch(inspection -> inspection.failures().isEmpty());
    }

    void print(PrintWriter out) throws DeployException {
        Deployment deployment = report.signed().read();
        if (deployment.serial() == 0) {
            out.println("The cluster " + report.cluster() + " has no deployment.");
        } else {
            out.println("Deployment " + deployment.serial() + " of the cluster " + deployment.cluster()
                    + switch (report.outcome()) {
                        case ROLLING -> " is being rolled out.";
                        case COMPLETE -> " is in force.";
                        case FAILED ->
                            " failed, and what ran before is in force. " + Commands.printable(report.failure());
                    });
        }
        Content content = deployment.goal(report.outcome());
        content.bundles().forEach(bundle -> out.println("  bundle           " + bundle.label()));
        content.configurations().keySet().forEach(pid -> out.println("  configuration    " + pid));
        content.requiredFilters().forEach(name -> out.println("  required filter  " + name));
        if (!content.engine().isEmpty()) {
            out.println("  engine           " + content.engine());
        }
        TextTable table = new TextTable("MEMBER", "ID", "DEPLOYMENT", "ENGINE", "STATE");
        List<String> remarks = new ArrayList<>();
        for (Peer member : report.members()) {
            Inspection inspection = report.inspections()
                    .getOrDefault(member.id(), new Inspection("-", Map.of(), List.of(), List.of(), List.of()));
            table.row(
                    Commands.printable(member.name()),
                    member.id(),
                    member.follows() ? Long.toString(member.progress().serial()) : "-",
                    inspection.engine(),
                    state(member));
            Stream.of(inspection.failures(), inspection.differences(), inspection.notes())
                    .flatMap(List::stream)
                    .forEach(line -> remarks.add(member.name() + ": " + line));
        }
        if (!report.keyProblem().isEmpty()) {
            remarks.add(report.keyProblem() + "; unless the members restore it, 'quoin deploy apply' writes it again");
        }
        if (report.verified() == ClusterReport.Verified.NO) {
            remarks.add("the answering member cannot verify the deployment's signature; apply the current file again");
        }
        out.println();
        out.print(table);
        remarks.forEach(line -> out.println(Commands.printable(line)));
        out.flush();
    }

    /** Returns the report with the document as an object, in place of its signed text. */
    String json() throws DeployException {
        JsonObject object = JsonParser.parseString(Json.write(report)).getAsJsonObject();
        object.remove("signed");
        object.add(
                "deployment", JsonParser.parseString(Json.write(report.signed().read())));
        object.getAsJsonObject("inspections")
                .asMap()
                .values()
                .forEach(inspection -> inspection.getAsJsonObject().remove("originals"));
        return object.toString();
    }
}
