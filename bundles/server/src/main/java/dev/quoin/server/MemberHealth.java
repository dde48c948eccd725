package dev.quoin.server;

import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.status.Problem;
import dev.quoin.api.status.Problem.Code;
import dev.quoin.rpc.etcdserverpb.AlarmMember;
import dev.quoin.rpc.etcdserverpb.AlarmType;
import dev.quoin.server.apply.Alarms;
import dev.quoin.server.http.Health;
import dev.quoin.server.membership.QuorumMargin;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The {@link Health} of a running member. */
record MemberHealth(EtcdServer member) implements Health {

    @Override
    public @Nullable String alarm(Collection<String> excluded) {
        for (AlarmMember alarm : member.state().alarms().get(AlarmType.NONE)) {
            if (!excluded.contains(Alarms.name(alarm))) {
                return Alarms.name(alarm);
            }
        }
        return null;
    }

    @Override
    public boolean hasLeader() {
        return member.loop().leader() != 0;
    }

    @Override
    public boolean learner() {
        return member.services().isRestrictedLearner();
    }

    @Override
    public void read(Consumer<@Nullable MemberException> outcome) {
        // The store's buffer takes writes for a while after its engine has stopped taking them, and reads go on.
        if (member.state().store().writingMillis() > member.requestTimeoutMillis()) {
            outcome.accept(new MemberException("the storage engine has not returned from a write"));
            return;
        }
        // A member whose disk hangs gets its read index, and then waits without a limit for the entries to be applied.
        CompletableFuture<@Nullable MemberException> first = new CompletableFuture<>();
        var unused = first.thenAccept(outcome);
        member.services().pipeline().reads().whenLinearizable(first::complete);
        if (!first.isDone()) {
            member.services()
                    .pipeline()
                    .timer()
                    .after(member.requestTimeoutMillis(), () -> first.complete(new MemberException(EtcdError.TIMEOUT)));
        }
    }

    @Override
    public boolean checksMembership() {
        return member.services().automatic().isActive() || apart();
    }

    @Override
    public Optional<Problem> membershipProblem() {
        return member.services().automatic().problem();
    }

    @Override
    public String membershipWarning() {
        return member.services().automatic().warning();
    }

    /** Without a leader the checks fail, and say more. */
    @Override
    public String quorumWarning() {
        return hasLeader()
                ? QuorumMargin.warning(
                        member.state().membership().members(),
                        member.services().pipeline().connections()::reachable)
                : "";
    }

    /** Returns the warnings about the cluster's voters, for the status and for an application that embeds the member. */
    List<Problem> voterWarnings() {
        return Stream.of(
                        Code.QUORUM.with(quorumWarning()),
                        Code.MEMBERSHIP.with(membershipWarning()),
                        Code.SNAPSHOT.with(snapshotProblem()))
                .filter(warning -> !warning.text().isEmpty())
                .toList();
    }

    @Override
    public boolean apart() {
        return !member.apart().isEmpty();
    }

    @Override
    public String growthWarning() {
        return member.services().kv().growth().warning();
    }

    @Override
    public boolean diskStalled() {
        return member.consensus().stall().stalled();
    }

    @Override
    public String missingEntries() {
        return member.refill().missing();
    }

    @Override
    public String snapshotProblem() {
        return member.peers().snapshotProblem();
    }

    @Override
    public String difference() {
        return member.integrity().difference();
    }

    @Override
    public String fence() {
        return member.integrity().fenceReason();
    }

    @Override
    public String damage() {
        return member.integrity().damage();
    }

    @Override
    public String failingTasks() {
        return member.services().pipeline().failingTasks();
    }

    @Override
    public boolean givesReason() {
        return member.level().atLeast(CompatibilityLevel.V3_5);
    }
}
