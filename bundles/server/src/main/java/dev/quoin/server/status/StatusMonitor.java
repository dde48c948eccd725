package dev.quoin.server.status;

import dev.quoin.api.metrics.Meters;
import dev.quoin.api.status.Problem;
import dev.quoin.api.status.StatusSource;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberInquiry;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this member's problems up to date for its log, status and metrics, and collects reports for queries. Any
 * thread.
 *
 * <p>It asks the other members every 5 seconds, or every 30 while their answers stay the same and this member has no
 * problem. It warns if this member lacks another one's authenticator, or a filter that is not idle, except during a
 * rollout.
 */
public final class StatusMonitor implements AutoCloseable {
    static final long TICK_MILLIS = 500;
    static final long POLL_MILLIS = 5_000;

    /** After a minute in which no other member's report has changed, only every sixth poll asks the other members. */
    static final int POLLS_UNTIL_QUIET = 12;

    static final int QUIET_POLLS_BETWEEN_QUESTIONS = 6;

    private static final Logger LOG = LoggerFactory.getLogger(StatusMonitor.class);

    private final Supplier<Optional<LocalMember>> serving;
    private final MemberExecutors executors;
    private final MemberExecutors.Timer timer;
    private final Map<StatusSource, SourceRunner> sources = new ConcurrentHashMap<>();

    /** The last report of each other member. It stays while that member is unreachable, so that no warning ends with an outage. */
    private final Map<Long, Report> peers = new ConcurrentHashMap<>();

    /** The section {@link Report#DEPLOYMENT} of this member when it last asked the others. */
    private volatile Map<String, String> deployment = Map.of();

    private final UnreachablePeers unreachable = new UnreachablePeers();
    private final Set<Long> asking = ConcurrentHashMap.newKeySet();
    private final AtomicLong pollsWithoutChange = new AtomicLong();

    /** Guarded by this. */
    private CompletableFuture<Comparison> query =
            CompletableFuture.completedFuture(new Comparison(List.of(), Map.of()));

    // Used only by the timer's thread.
    private long untilPollMillis = POLL_MILLIS;
    private boolean wasServing;
    private List<Problem> logged = List.of();

    /** @param serving supplies the member once it has caught up with its cluster */
    public StatusMonitor(Supplier<Optional<LocalMember>> serving, MemberExecutors executors, Meters meters) {
        this.serving = serving;
        this.executors = executors;
        this.timer = executors.timer("quoin-status");
        meters.gauge(
                "quoin_cluster_missing_filters",
                "The number of request filters that another member has and this member lacks.",
                () -> current(Comparison::missingFilters).size());
        meters.gauge(
                "quoin_cluster_missing_authenticators",
                "The number of authenticators that another member has and this member lacks.",
                () -> current(Comparison::missingAuthenticators).size());
        meters.gauge(
                "quoin_cluster_problems",
                "The number of problems that quoin cluster status lists for this member.",
                () -> problems().size());
    }

    /** Returns how long to wait for another member's report, which may itself wait for a {@link StatusSource}. */
    public static Duration peerTimeout(long electionMillis) {
        return Duration.ofMillis(SourceRunner.WAIT_MILLIS + 1_000 + 2 * electionMillis);
    }

    public void start() {
        timer.every(TICK_MILLIS, this::tick);
    }

    public void add(StatusSource source) {
        var unused = sources.computeIfAbsent(source, key -> new SourceRunner(key, executors, timer))
                .read();
    }

    public void remove(StatusSource source) {
        Optional.ofNullable(sources.remove(source)).ifPresent(SourceRunner::close);
    }

    /** Returns what this member lacks of the other members' last reports, and the last problems of its sources. */
    public List<Problem> problems() {
        return Stream.concat(
                        current(Comparison::problems).stream(),
                        sources.values().stream().flatMap(source -> source.last().problems().stream()))
                .toList();
    }

    /** Returns a problem for each member that has not answered this member's last questions. */
    public List<Problem> unreachablePeers() {
        return serving.get()
                .map(member -> unreachable.problems(member.members().get()))
                .orElse(List.of());
    }

    private List<Problem> current(BiFunction<Comparison, Long, List<Problem>> question) {
        LocalMember member = peers.isEmpty() ? null : serving.get().orElse(null);
        if (member == null) {
            return List.of();
        }
        Map<Long, Report> reports = new HashMap<>(peers);
        reports.put(member.id(), member.report().with(Report.of(Map.of(Report.DEPLOYMENT, deployment))));
        return question.apply(new Comparison(member.members().get(), reports), member.id());
    }

    private void tick() {
        Optional<LocalMember> member = serving.get();
        sources.values().forEach(source -> source.passed(TICK_MILLIS));
        untilPollMillis -= TICK_MILLIS;
        // A member that has just caught up asks at once.
        boolean caughtUp = member.isPresent() && !wasServing;
        if (caughtUp) {
            pollsWithoutChange.set(0);
        }
        if (untilPollMillis <= 0 || caughtUp) {
            untilPollMillis = POLL_MILLIS;
            var unused = CompletableFuture.allOf(
                            sources.values().stream().map(SourceRunner::read).toArray(CompletableFuture<?>[]::new))
                    .thenRun(() -> timer.now(this::review));
        }
        wasServing = member.isPresent();
    }

    private void review() {
        Map<String, String> now = new HashMap<>();
        sources.values().forEach(source -> now.putAll(source.last().section(Report.DEPLOYMENT)));
        if (!now.equals(deployment)) {
            // The other members' reports are of an earlier stage of the deployment.
            peers.clear();
            deployment = now;
        }
        serving.get().ifPresent(this::poll);
        logChanges();
    }

    private void poll(LocalMember self) {
        List<ClusterMember> members = self.members().get();
        peers.keySet().retainAll(members.stream().map(ClusterMember::id).toList());
        unreachable.retain(members);
        long polls = pollsWithoutChange.getAndIncrement();
        // A problem that has been mended must end soon.
        boolean due = polls < POLLS_UNTIL_QUIET || polls % QUIET_POLLS_BETWEEN_QUESTIONS == 0 || !logged.isEmpty();
        for (ClusterMember other : members) {
            boolean wanted = other.id() != self.id()
                    && other.started()
                    && (due || !peers.containsKey(other.id()) || unreachable.isSuspect(other.id()));
            if (wanted && asking.add(other.id())) {
                var unused = PeerReports.brief(self.inquiry(), other).thenAccept(answer -> {
                    answer.ifPresent(report -> {
                        if (!report.equals(peers.put(other.id(), report))) {
                            pollsWithoutChange.set(0);
                        }
                    });
                    unreachable.asked(other.id(), answer.isPresent());
                    asking.remove(other.id());
                    timer.now(this::logChanges);
                });
            }
        }
    }

    private void logChanges() {
        if (serving.get().isEmpty()) {
            return;
        }
        List<Problem> problems = problems();
        for (Problem problem : problems) {
            if (!logged.contains(problem)) {
                LOG.atWarn()
                        .addKeyValue("problem", problem.text())
                        .log("this member needs attention; see quoin cluster status");
            }
        }
        if (problems.isEmpty() && !logged.isEmpty()) {
            LOG.info("this member's status has no more problems");
        }
        logged = problems;
    }

    /** Completes with this member's report, including those of its sources. */
    CompletableFuture<Report> report(LocalMember self) {
        CompletableFuture<Report> report = CompletableFuture.completedFuture(self.report());
        for (SourceRunner source : sources.values()) {
            report = report.thenCombine(source.read(), Report::with);
        }
        return report;
    }

    /** Asks all members now. Concurrent callers share one round of requests. */
    synchronized CompletableFuture<Comparison> compare(LocalMember self) {
        if (query.isDone()) {
            List<ClusterMember> members = self.members().get();
            query = MemberInquiry.askOthers(members, self.id(), other -> PeerReports.full(self.inquiry(), other))
                    .thenCombine(report(self), (reports, own) -> {
                        peers.putAll(reports);
                        reports.put(self.id(), own);
                        return new Comparison(members, reports);
                    });
        }
        return query;
    }

    @Override
    public void close() {
        timer.close();
        sources.keySet().forEach(this::remove);
    }
}
