package dev.quoin.server.service;

import dev.quoin.api.env.Clock;
import dev.quoin.server.access.policy.Authorizer;
import dev.quoin.server.concurrent.MemberExecutors.Timer;
import dev.quoin.server.concurrent.TaskFailures;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.membership.AllowedEntries;
import dev.quoin.server.membership.Conditions;
import dev.quoin.server.membership.Connections;
import dev.quoin.server.membership.MemberInquiry;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.proposal.Guard;
import dev.quoin.server.proposal.LeaderCalls;
import dev.quoin.server.proposal.NoSpaceAlarm;
import dev.quoin.server.proposal.Proposals;
import dev.quoin.server.proposal.QuotaCheck;
import dev.quoin.server.proposal.ReadIndexes;
import dev.quoin.server.proposal.RequestIds;
import dev.quoin.server.proposal.RequestSizes;
import dev.quoin.server.proposal.Timeouts;
import dev.quoin.server.proposal.Workers;
import dev.quoin.server.raft.RaftLoop;

/** Builds what all services share: proposals, read indexes, calls to the leader, their checks, the workers and the timer. */
public final class RequestPipeline {

    /** The interval of the periodic tasks that retry or time out waiting requests. */
    public static final long POLL_MILLIS = 100;

    private final RequestIds ids;
    private final Guard guard;
    private final Workers workers;
    private final Timer timer;
    private final Connections connections;
    private final AllowedEntries entries;
    private final Proposals proposals;
    private final ReadIndexes reads;
    private final Conditions conditions;
    private final NoSpaceAlarm noSpace;
    private final LeaderCalls leader;
    private final QuotaCheck quotaCheck;
    private final Timeouts timeouts;
    private final TaskFailures failures = new TaskFailures();

    public RequestPipeline(MemberContext member, Authorizer authorizer) {
        MemberOptions options = member.options();
        Membership membership = member.membership();
        RaftLoop loop = member.loop();
        Clock clock = member.clock();
        long timeoutMillis = options.requestTimeoutMillis();
        long electionMillis = options.raft().electionMillis();

        ids = new RequestIds(member.id(), clock.wallMillis());
        guard = new Guard(member::isRestrictedLearner, member.level(), authorizer::identity, authorizer::revoker);
        workers = new Workers(member.dependencies().executors());
        timer = member.dependencies().executors().timer("quoin-timer");

        connections = new Connections(member.id(), member.transport(), clock);
        entries = new AllowedEntries(membership, member.level());
        timeouts = new Timeouts(loop, membership, connections, electionMillis, member.level());
        RequestSizes sizes = new RequestSizes(
                options.limits().maxRequestBytes(), () -> member.store().valueBytesMax());
        proposals = new Proposals(
                loop, member.applied(), ids, clock, timeoutMillis, sizes, entries, timeouts, member.meters());
        reads = new ReadIndexes(loop, member.applied(), ids, clock, timeoutMillis, member.meters());
        leader = new LeaderCalls(loop, membership, member.peers(), timer, clock, timeoutMillis, electionMillis);

        MemberInquiry inquiry = new MemberInquiry(member.peers(), member.clusterId(), options.inquiryTimeout());
        conditions = new Conditions(member.id(), membership, inquiry);
        noSpace = new NoSpaceAlarm(member.id(), member.alarms(), proposals, conditions);
        quotaCheck = new QuotaCheck(member.quota(), noSpace);
        quotaCheck.guard(proposals);
    }

    /** Schedules the time-outs of proposals, and the retries and time-outs of read indexes. */
    public void start() {
        scheduleEssential("proposal time-outs", POLL_MILLIS, proposals::expire);
        scheduleEssential("read indexes", POLL_MILLIS, reads::poll);
    }

    /** Schedules a task without which the member cannot serve correctly: while it keeps failing, so does {@code /readyz}. */
    public void scheduleEssential(String name, long millis, Runnable task) {
        timer.every(millis, failures.tracked(name, task));
    }

    /** Returns the names of the essential tasks that keep failing, separated by commas, or the empty string. */
    public String failingTasks() {
        return failures.failing();
    }

    /** Records that this member has become the leader, which decides the error of a proposal that times out. */
    public void elected() {
        timeouts.elected();
    }

    public RequestIds ids() {
        return ids;
    }

    public Guard guard() {
        return guard;
    }

    public Workers workers() {
        return workers;
    }

    public Timer timer() {
        return timer;
    }

    public Connections connections() {
        return connections;
    }

    public AllowedEntries entries() {
        return entries;
    }

    public Proposals proposals() {
        return proposals;
    }

    public ReadIndexes reads() {
        return reads;
    }

    public Conditions conditions() {
        return conditions;
    }

    public NoSpaceAlarm noSpace() {
        return noSpace;
    }

    public LeaderCalls leader() {
        return leader;
    }

    public QuotaCheck quotaCheck() {
        return quotaCheck;
    }
}
