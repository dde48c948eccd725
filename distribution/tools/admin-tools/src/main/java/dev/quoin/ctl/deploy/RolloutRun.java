package dev.quoin.ctl.deploy;

import dev.quoin.ctl.Commands;
import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.Check;
import dev.quoin.deploy.format.ClusterReport;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.DeployMethods;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Inspection;
import dev.quoin.deploy.format.Json;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.format.Peer;
import dev.quoin.deploy.format.Progress;
import dev.quoin.deploy.format.SignedDeployment;
import dev.quoin.deploy.format.TrialSettings;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One run of {@code apply} or {@code rollback}: it signs a document, has every member check it, publishes it and follows the rollout. */
final class RolloutRun {
    /** The time for which a rollback waits for a check that makes no progress. */
    private static final Duration ROLLBACK_CHECK_LIMIT = Duration.ofSeconds(10);

    private final DeployClient client;
    private final RolloutOptions options;
    private final PrivateKey key;
    private final PrintWriter out;
    private final Map<String, String> shown = new HashMap<>();
    /** The IDs of the members that have answered since they began to return. A return does not wait for the others. */
    private final Set<String> returning = new HashSet<>();

    private long lastProgress = System.nanoTime();

    RolloutRun(DeployClient client, RolloutOptions options, PrivateKey key, PrintWriter out) {
        this.client = client;
        this.options = options;
        this.key = key;
        this.out = out;
    }

    /** @param terminal the answers of a person who is asked before anything is dropped; null in a script */
    void apply(DeploymentFile file, @Nullable BufferedReader terminal)
            throws DeployException, IOException, InterruptedException {
        file.jars().values().stream()
                .sorted()
                .flatMap(jar -> importWarnings(jar).stream())
                .forEach(line -> say("Warning: " + line + "."));
        ClusterReport report = client.status(true);
        NextDeployment next = new NextDeployment(report, key);
        if (!file.cluster().isEmpty() && !file.cluster().equals(report.cluster())) {
            throw new DeployException("the file is for the cluster " + file.cluster() + ", but the endpoints belong to "
                    + report.cluster() + "; correct --endpoints, or the file's field 'cluster'");
        }
        Deployment current = report.signed().read();
        Content inForce = current.goal(report.outcome());
        Content trusted = next.isUnverifiedRestore() ? Content.EMPTY : inForce;
        Content content = file.content()
                .withBundles(file.content().bundles().stream()
                        .map(bundle -> bundle.replacing(originals(bundle, trusted, report)))
                        .toList());
        boolean same = content.equals(inForce) && current.cluster().equals(report.cluster()) && next.isOwn();
        if (same && report.outcome() == Outcome.ROLLING && !options.dryRun) {
            say("Deployment " + current.serial() + " is this file, and is being rolled out.");
            follow(report.signed());
            return;
        }
        report.requireNoRollout();
        requireAllMembers(report, options.allowPartial);
        boolean checked = file.trial().samples().isEmpty()
                || (report.outcome() == Outcome.COMPLETE
                        && current.trial().samples().containsAll(file.trial().samples()));
        if (same && checked && new StatusText(report).isConverged()) {
            say("Nothing to change: the members run this file.");
            sayNotes(report);
            return;
        }

        Deployment deployment = next.applying(content, file.trial());
        if (terminal != null && !options.dryRun) {
            confirmDrops(inForce, content, terminal);
        }
        roll(report, deployment, file.jars());
    }

    private static List<String> importWarnings(Path jar) {
        try {
            return MissingImports.of(jar);
        } catch (IOException e) {
            return List.of("cannot check the imports of " + jar.getFileName() + ": " + e.getMessage());
        }
    }

    private void confirmDrops(Content inForce, Content content, BufferedReader terminal)
            throws DeployException, IOException {
        List<String> dropped = Stream.concat(
                        inForce.requiredFilters().stream()
                                .filter(name -> !content.requiredFilters().contains(name))
                                .map(name -> "  required filter  " + name),
                        inForce.bundles().stream()
                                .filter(bundle -> !content.bundleNames().contains(bundle.name()))
                                .map(bundle -> "  bundle           " + bundle.label()))
                .toList();
        if (dropped.isEmpty()) {
            return;
        }
        say("The file replaces the whole deployment, and does not mention these parts of it:");
        dropped.forEach(this::say);
        out.print("Remove them from all members? [y/N] ");
        out.flush();
        String answer = terminal.readLine();
        if (answer == null || !answer.strip().matches("(?i)y(es)?")) {
            throw new DeployException("nothing was changed; add them to the file to keep them");
        }
    }

    /** A jar that is deployed already stays tied to the same originals, so that it remains set aside after an upgrade. */
    private static List<String> originals(Artifact bundle, Content inForce, ClusterReport report) {
        return inForce.bundles().stream()
                .filter(deployed -> deployed.sha256().equals(bundle.sha256()))
                .map(Artifact::replaces)
                .findFirst()
                .orElseGet(() -> report.inspections().values().stream()
                        .flatMap(inspection ->
                                Stream.ofNullable(inspection.originals().get(bundle.name())))
                        .distinct()
                        .sorted()
                        .toList());
    }

    void rollback(boolean skipFailed) throws DeployException, IOException, InterruptedException {
        ClusterReport report = client.status(true);
        Deployment current = report.signed().read();
        if (current.serial() == 0 || !current.cluster().equals(report.cluster())) {
            throw new DeployException("the cluster has no deployment of its own to roll back");
        } else if (report.outcome() == Outcome.FAILED && !skipFailed) {
            throw new DeployException(
                    "deployment " + current.serial()
                            + " failed, so the members roll it back by themselves; --skip-failed also takes back the one before it");
        } else if (report.outcome() == Outcome.ROLLING
                && current.purpose() == Deployment.Purpose.ROLLBACK
                && !options.dryRun
                && !options.allowPartial) {
            say("Deployment " + current.serial() + " is a rollback, and is being rolled out.");
            follow(report.signed());
            return;
        }
        requireAllMembers(report, true);
        roll(report, new NextDeployment(report, key).rollingBack(), Map.of());
    }

    private void requireAllMembers(ClusterReport report, boolean onlyWarn) throws DeployException {
        List<String> absent = report.members().stream()
                .filter(member -> !member.follows())
                .map(member -> member.name() + " " + StatusText.state(member))
                .toList();
        if (!absent.isEmpty() && !onlyWarn) {
            throw new DeployException(
                    String.join("; ", absent) + ". Nothing was changed; --allow-partial deploys to the other members");
        }
        absent.forEach(line -> say("Warning: " + line + ", and is left out."));
    }

    private void roll(ClusterReport report, Deployment deployment, Map<String, Path> jars)
            throws DeployException, IOException, InterruptedException {
        SignedDeployment trial = SignedDeployment.sign(Json.write(deployment.forCheck()), key);
        List<String> missing = client.offer(trial);
        for (Artifact bundle : deployment.content().bundles()) {
            Path jar = jars.get(bundle.sha256());
            if (jar != null && missing.contains(bundle.sha256())) {
                client.upload(
                        bundle,
                        jar,
                        bytes -> show("Uploading " + bundle.label(), 10 * (10 * bytes / bundle.size()) + " %"));
            }
        }
        Map<String, Check> checks = check(report, trial, deployment.purpose() == Deployment.Purpose.ROLLBACK);
        if (report.members().stream().filter(member -> !member.learner()).count() < 3) {
            say("With fewer than three voting members, requests wait while an update restarts a member.");
        }
        if (options.dryRun) {
            say("Dry run: nothing was changed.");
            return;
        }
        SignedDeployment signed =
                SignedDeployment.sign(Json.write(new NextDeployment(report, key).afterChecks(deployment, checks)), key);
        client.retryFor(options.timeout);
        client.publish(signed);
        say("Rolling out deployment " + deployment.serial() + ". It continues if you interrupt this command.");
        follow(signed);
    }

    private Map<String, Check> check(ClusterReport report, SignedDeployment trial, boolean rollback)
            throws DeployException, InterruptedException {
        DeployMethods.CheckQuery query =
                new DeployMethods.CheckQuery(UUID.randomUUID().toString(), trial);
        say("Checking deployment " + trial.read().serial() + " on the members of the cluster " + report.cluster()
                + ".");
        Map<String, Check> checks = client.check(query);
        while (checks.values().stream().anyMatch(check -> check.state() == Check.State.RUNNING)) {
            for (Peer member : report.members()) {
                Check check = checks.get(member.id());
                if (check != null && check.state() == Check.State.RUNNING) {
                    show(member.name(), String.join("; ", check.lines()));
                }
            }
            if (rollback && System.nanoTime() - lastProgress > ROLLBACK_CHECK_LIMIT.toNanos()) {
                break;
            }
            pause("nothing was changed");
            checks = client.check(query);
        }
        Map<Check, List<String>> names = new LinkedHashMap<>();
        for (Peer member : report.members()) {
            Optional.ofNullable(checks.get(member.id()))
                    .ifPresent(check -> names.computeIfAbsent(check, same -> new ArrayList<>())
                            .add(member.name()));
        }
        List<String> refusals = new ArrayList<>();
        names.forEach((check, members) -> {
            if (check.state() != Check.State.PASSED) {
                refusals.add(String.join(", ", members) + ": " + String.join("; ", check.lines()));
            } else {
                say((check.lines().isEmpty() ? "No changes on " : "Changes on ")
                        + String.join(", ", members)
                        + (check.lines().isEmpty() ? "." : ":"));
                check.lines().forEach(line -> say("  " + line));
            }
        });
        if (rollback && checks.values().stream().anyMatch(check -> check.state() != Check.State.REFUSED)) {
            // The way back does not depend on a member that the plugin has broken, nor on those that it slows down.
            refusals.forEach(line -> say("Warning: " + line));
        } else if (!refusals.isEmpty()) {
            throw new DeployException("the check failed, and nothing was changed:\n  " + String.join("\n  ", refusals));
        }
        return checks;
    }

    private void follow(SignedDeployment signed) throws DeployException, InterruptedException {
        client.retryFor(options.timeout);
        long serial = signed.read().serial();
        while (true) {
            ClusterReport report = client.status(false);
            if (report.signed().equals(signed)) {
                for (Peer member : report.members()) {
                    boolean informed = member.progress().serial() == serial
                            || !member.progress().refused().isEmpty();
                    if (!member.follows() || informed) {
                        show(member.name(), StatusText.state(member));
                    }
                }
                if (hasEnded(report, serial)) {
                    if (report.members().stream().allMatch(Peer::isUp)) {
                        sayNotes(client.status(true));
                    }
                    return;
                }
            } else if (report.signed().read().serial() >= serial) {
                throw new DeployException(
                        "another deployment has replaced deployment " + serial + "; see 'quoin deploy status'");
            }
            pause("the rollout continues, and 'quoin deploy status' shows it");
        }
    }

    /** Returns true if the members run the deployment, and throws if the rollout has ended otherwise. */
    private boolean hasEnded(ClusterReport report, long serial) throws DeployException {
        StatusText status = new StatusText(report);
        Deployment deployment = report.signed().read();
        boolean returns = deployment.isReturn(report.outcome());
        report.members().stream()
                .filter(member -> returns && member.follows())
                .forEach(member -> returning.add(member.id()));
        boolean partial = options.allowPartial || deployment.purpose() == Deployment.Purpose.ROLLBACK;
        List<Peer> behind = report.members().stream()
                .filter(member -> !status.isSettled(member) && (member.follows() || !partial))
                .toList();
        if (report.outcome() == Outcome.FAILED) {
            show("Rolling back", report.failure());
        }
        if (report.outcome() == Outcome.ROLLING
                || behind.stream()
                        .anyMatch(member -> mayCatchUp(member) && (!returns || returning.contains(member.id())))) {
            return false;
        }
        String rest = behind.stream()
                .map(member -> "\n  " + member.name() + ": " + StatusText.state(member))
                .collect(Collectors.joining());
        if (report.outcome() == Outcome.FAILED) {
            throw new DeployException("deployment " + serial + " failed on " + report.failure() + "\nIt was rolled back"
                    + (rest.isEmpty() ? "." : ", except on:" + rest));
        } else if (!behind.isEmpty()) {
            throw new DeployException(
                    "deployment " + serial + " is in force, but these members are not known to run it:" + rest);
        }
        sayRequests(report, deployment.trial());
        say("Deployment " + serial + " runs on "
                + report.members().stream().filter(status::isSettled).count() + " of "
                + report.members().size() + " members.");
        return true;
    }

    private void sayRequests(ClusterReport report, TrialSettings trial) {
        List<Peer> tried = report.members().stream()
                .filter(member -> member.progress().requests() >= 0)
                .toList();
        long requests =
                tried.stream().mapToLong(member -> member.progress().requests()).sum();
        if (!tried.isEmpty()) {
            say("The new code has seen " + requests + " requests in its trials"
                    + tried.stream()
                            .map(member ->
                                    member.name() + ": " + member.progress().requests())
                            .collect(Collectors.joining(", ", " (", ")"))
                    + (trial.samples().isEmpty()
                            ? "."
                            : ", and " + trial.samples().size() + " samples in each."));
            if (requests == 0 && trial.samples().isEmpty()) {
                say("Warning: no request has tested it. The file's 'samples' check the filters of an idle cluster.");
            }
        }
    }

    private void sayNotes(ClusterReport report) {
        for (Peer member : report.members()) {
            Inspection inspection = report.inspections().get(member.id());
            if (inspection != null) {
                Stream.concat(inspection.failures().stream(), inspection.notes().stream())
                        .forEach(note -> say("Warning: " + member.name() + ": " + note));
            }
        }
    }

    private static boolean mayCatchUp(Peer member) {
        return member.contact() == Peer.Contact.SUSPECT
                || (member.follows()
                        && member.progress().phase() != Progress.Phase.BLOCKED
                        && member.progress().refused().isEmpty());
    }

    private void pause(String consequence) throws DeployException, InterruptedException {
        if (System.nanoTime() - lastProgress > options.timeout.toNanos()) {
            throw new DeployException("no progress for " + options.timeout.toSeconds() + " s; " + consequence);
        }
        DeployClient.pause();
    }

    /** Prints a subject's state if it has changed. */
    private void show(String subject, String state) {
        if (!state.equals(shown.put(subject, state))) {
            say(subject + ": " + state);
        }
    }

    private void say(String line) {
        lastProgress = System.nanoTime();
        out.println(Commands.printable(line));
        out.flush();
    }
}
