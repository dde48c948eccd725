package dev.quoin.server.http;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.FilterState;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.status.Problem;
import dev.quoin.api.status.Problem.Code;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@code /livez} and {@code /readyz}, at every level. They run all their named checks, or the one in the path; with
 * {@code verbose} the response has a line for each.
 */
public final class ProbeHandler {

    private static final String MEMBERSHIP = "membership";
    private static final String BUNDLES = "bundles";
    private static final String FILTERS = "request_filters";
    private static final String CORRUPTION = "data_corruption";
    private static final String LOG_DISK = "log_disk";
    private static final String REPLICAS = "replica_hash";
    private static final String STORED = "stored_records";
    private static final String TASKS = "background_tasks";
    private static final String SERIALIZABLE = "serializable_read";
    private static final String LINEARIZABLE = "linearizable_read";
    private static final String NON_LEARNER = "non_learner";
    private static final List<String> LIVE = List.of(SERIALIZABLE);
    private static final String STOPPED = "etcdserver: server stopped";

    private final Supplier<Optional<Health>> health;
    private final Supplier<Optional<Problem>> waitingFor;
    private final Supplier<String> absence;
    private final Supplier<List<String>> settings;
    private final Supplier<List<FilterState>> filters;
    private final Supplier<String> gate;
    private final Meters meters;
    private final Map<String, Boolean> results = new ConcurrentHashMap<>();

    /**
     * @param waitingFor what a starting member waits for
     * @param absence which bundles the member or its clients lack, or the empty string
     * @param settings the bad or unknown keys of the configurations
     * @param gate why requests wait for the deployment and its filters, or the empty string
     */
    public ProbeHandler(
            Supplier<Optional<Health>> health,
            Supplier<Optional<Problem>> waitingFor,
            Supplier<String> absence,
            Supplier<List<String>> settings,
            Supplier<List<FilterState>> filters,
            Supplier<String> gate,
            Meters meters) {
        this.gate = gate;
        this.filters = filters;
        this.settings = settings;
        this.meters = meters;
        this.health = health;
        this.waitingFor = waitingFor;
        this.absence = absence;
    }

    /** {@code /health?readyz} is {@code /readyz} for a probe that must also work with an etcd that lacks that path. */
    public static boolean handles(HttpRequest request) {
        String path = request.path();
        return path.startsWith("/livez")
                || path.startsWith("/readyz")
                || (path.equals("/health") && request.query().containsKey("readyz"));
    }

    public void handle(HttpRequest request, HttpResponder responder) {
        if (Responses.refusedMethod(request, responder)) {
            return;
        }
        Optional<Health> present = health.get();
        List<String> checks = new ArrayList<>(request.path().startsWith("/livez") ? LIVE : ready(present));
        String[] path = request.path().split("/", -1);
        if (path.length > 2) {
            if (!checks.contains(path[2])) {
                responder.respond(404, Responses.TEXT, "404 page not found\n");
                return;
            }
            checks.retainAll(List.of(path[2]));
        }
        checks.removeAll(request.query().getOrDefault("exclude", List.of()));
        boolean wholePage = request.path().equals("/readyz");
        String warning = warnings(present, checks, wholePage)
                + present.filter(member -> wholePage && request.query().containsKey("verbose"))
                        .map(ProbeHandler::verboseWarnings)
                        .orElse("");
        boolean verbose = request.query().containsKey("verbose") || !warning.isEmpty();
        boolean liveness = path[1].equals("livez");
        run(present, checks, liveness, errors -> {
            checks.forEach(check -> count(liveness ? "livez" : "readyz", check, !errors.containsKey(check)));
            respond(checks, errors, warning, verbose, responder);
        });
    }

    /** Warning lines for problems that fail no check. */
    private String warnings(Optional<Health> present, List<String> checks, boolean withSettings) {
        StringBuilder lines = new StringBuilder();
        // All members may have these at once, and etcd is ready with each: failing a check would leave none to serve.
        present.ifPresent(member -> {
            warn(lines, checks, LOG_DISK, member.diskStalled() ? "the disk of the log has stalled" : "");
            warn(lines, checks, MEMBERSHIP, member.membershipWarning());
            warn(lines, checks, REPLICAS, member.difference());
            warn(lines, checks, STORED, member.fence().isEmpty() ? member.damage() : "");
            warn(lines, checks, LINEARIZABLE, member.snapshotProblem());
        });
        warn(lines, checks, FILTERS, filterProblems(false));
        if (withSettings) {
            settings.get().forEach(problem -> lines.append("[!]settings warning: " + problem + "\n"));
        }
        return lines.toString();
    }

    /** Warning lines for states in which etcd answers a plain {@code ok}, as tools may expect without {@code verbose}. */
    private static String verboseWarnings(Health member) {
        return line("quorum", member.quorumWarning()) + line("compaction", member.growthWarning());
    }

    private static String line(String subject, String warning) {
        return warning.isEmpty() ? "" : "[!]" + subject + " warning: " + warning + "\n";
    }

    private String filterProblems(boolean failing) {
        return filters.get().stream()
                .filter(filter ->
                        filter.failsReadiness() == failing && !filter.problem().isEmpty())
                .map(FilterState::problem)
                .collect(Collectors.joining("; "));
    }

    private static void warn(StringBuilder lines, List<String> checks, String check, String warning) {
        if (checks.contains(check)) {
            lines.append(line(check, warning));
        }
    }

    private void count(String type, String check, boolean passed) {
        String key = type + "/" + check;
        if (results.put(key, passed) == null) {
            meters.gauge(
                    "etcd_server_healthcheck",
                    "1 if the check passed the last time it ran, 0 if it failed.",
                    () -> results.getOrDefault(key, false) ? 1 : 0,
                    "name",
                    check,
                    "type",
                    type);
        }
        meters.counter(
                        "etcd_server_healthchecks_total",
                        "Runs of each check, by result.",
                        "name",
                        check,
                        "status",
                        passed ? "success" : "error",
                        "type",
                        type)
                .increment();
    }

    /** Runs the checks of {@code /readyz}, and returns their problems. */
    public CompletableFuture<List<Problem>> readiness() {
        Optional<Health> present = health.get();
        List<String> checks = ready(present);
        CompletableFuture<List<Problem>> result = new CompletableFuture<>();
        run(
                present,
                checks,
                false,
                errors -> result.complete(checks.stream()
                        .filter(errors::containsKey)
                        .map(errors::get)
                        .distinct()
                        .toList()));
        return result;
    }

    private static List<String> ready(Optional<Health> present) {
        List<String> checks = new ArrayList<>(
                List.of(BUNDLES, FILTERS, CORRUPTION, LOG_DISK, REPLICAS, STORED, TASKS, SERIALIZABLE, LINEARIZABLE));
        present.filter(Health::givesReason).ifPresent(member -> checks.add(NON_LEARNER));
        present.filter(Health::checksMembership).ifPresent(member -> checks.add(MEMBERSHIP));
        return checks;
    }

    /** Runs the checks, and gives the listener the error of each that failed, by name. */
    private void run(
            Optional<Health> present, List<String> checks, boolean liveness, Consumer<Map<String, Problem>> listener) {
        Map<String, Problem> errors = new HashMap<>();
        String lacking = absence.get();
        if (!lacking.isEmpty()) {
            errors.put(BUNDLES, Code.BUNDLES.with(lacking));
        }
        String unfiltered = Stream.of(gate.get(), filterProblems(true))
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
        if (!unfiltered.isEmpty()) {
            errors.put(FILTERS, Code.FILTERS.with(unfiltered));
        }
        Optional<Problem> step = waitingFor.get();
        // A member is live while it waits for the others, with or without data: restarting it would not help.
        boolean searches = step.filter(now -> now.code() == Code.SEARCHING || now.code() == Code.JOINING)
                .isPresent();
        if (liveness ? present.isEmpty() && !searches : present.isEmpty() || step.isPresent()) {
            Problem reason = step.map(now -> now.code().with("the member is starting: " + now.text()))
                    .orElse(Code.STOPPED.with(lacking.isEmpty() ? STOPPED : STOPPED + ": " + lacking));
            errors.put(SERIALIZABLE, reason);
            errors.put(LINEARIZABLE, reason);
        }
        if (present.isEmpty()) {
            listener.accept(errors);
            return;
        }
        Health member = present.get();
        if ("CORRUPT".equals(member.alarm(List.of("NOSPACE")))) {
            errors.put(CORRUPTION, Code.ALARM.with("alarm CORRUPT activated"));
        }
        if (!member.missingEntries().isEmpty()) {
            errors.put(LOG_DISK, Code.LOG_DISK.with(member.missingEntries()));
        }
        if (!member.fence().isEmpty()) {
            errors.put(REPLICAS, Code.FENCED.with("fenced: " + member.fence()));
        }
        if (!member.damage().isEmpty() && !member.fence().isEmpty()) {
            errors.put(STORED, Code.DAMAGE.with(member.damage()));
        }
        String tasks = member.failingTasks();
        if (!tasks.isEmpty()) {
            errors.put(TASKS, Code.BACKGROUND_TASKS.with(tasks + "; see the member's log"));
        }
        if (member.learner()) {
            errors.put(NON_LEARNER, Code.LEARNER.with("not supported for learner"));
        }
        member.membershipProblem().ifPresent(problem -> errors.put(MEMBERSHIP, problem));
        if (checks.contains(MEMBERSHIP) && errors.containsKey(MEMBERSHIP) && !member.hasLeader()) {
            // The answer is certain, and a probe would give up before the read does.
            errors.putIfAbsent(LINEARIZABLE, Code.NO_LEADER.with(EtcdError.NO_LEADER.text()));
        }
        if (!checks.contains(LINEARIZABLE) || errors.containsKey(LINEARIZABLE)) {
            listener.accept(errors);
            return;
        }
        member.read(failure -> {
            if (failure != null) {
                errors.put(LINEARIZABLE, ofRead(failure));
            }
            listener.accept(errors);
        });
    }

    /** In etcd's protocol, an error is identified by its text. */
    private static Problem ofRead(MemberException failure) {
        boolean unanswered = Stream.of(EtcdError.NO_LEADER, EtcdError.LEADER_CHANGED, EtcdError.TIMEOUT)
                .anyMatch(error -> failure.text().startsWith(error.text()));
        return new Problem(unanswered ? Code.NO_LEADER : Code.READ, failure.text());
    }

    private static void respond(
            List<String> checks,
            Map<String, Problem> errors,
            String warning,
            boolean verbose,
            HttpResponder responder) {
        StringBuilder lines = new StringBuilder();
        boolean well = true;
        for (String check : checks) {
            String error = errors.containsKey(check) ? errors.get(check).text() : "";
            well &= error.isEmpty();
            lines.append(error.isEmpty() ? "[+]" : "[-]")
                    .append(check)
                    .append(error.isEmpty() ? " ok\n" : " failed: " + error + "\n");
        }
        lines.append(warning);
        String body = well ? (verbose ? lines + "ok\n" : "ok\n") : lines.toString();
        responder.respond(well ? 200 : 503, Responses.TEXT, body);
    }
}
