package dev.quoin.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.itests.support.Await;
import dev.quoin.server.fixture.WiredPeers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three whole members, of which the one that leads is cut off while a read waits for it. */
@Timeout(60)
final class LeaderChangeTest {

    private static final long PATIENCE_SECONDS = 20;

    private final WiredPeers network = new WiredPeers(new SystemClock());
    private final List<WiredMember> members = new ArrayList<>();

    @AfterEach
    void closeAll() {
        members.forEach(WiredMember::close);
    }

    @Test
    void aReadThatAskedTheLeaderBeforeIsAnsweredByTheNextOne() throws Exception {
        for (String name : List.of("a", "b", "c")) {
            members.add(WiredMember.start(
                    new CrashableDisk(),
                    network,
                    WiredMember.settings(name, "a=http://a:1,b=http://b:1,c=http://c:1")));
        }
        for (WiredMember member : members) {
            member.ready.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        }
        Optional<CompletableFuture<String>> asked = Optional.empty();
        while (asked.isEmpty()) {
            asked = askACutOffLeader();
        }
        assertThat(asked.get().get(PATIENCE_SECONDS, TimeUnit.SECONDS)).isEmpty();
    }

    /** Empty where another member led before the question was asked: then nobody is cut off any more. */
    private Optional<CompletableFuture<String>> askACutOffLeader() throws Exception {
        await(() -> members.stream().anyMatch(member -> member.member.loop().leading()));
        WiredMember leader = members.stream()
                .filter(member -> member.member.loop().leading())
                .findFirst()
                .orElse(members.get(0));
        WiredMember other = members.get(0) == leader ? members.get(1) : members.get(0);
        await(() -> read(other).get(PATIENCE_SECONDS, TimeUnit.SECONDS).isEmpty());
        network.isolate(leader.id(), true);
        CompletableFuture<String> asked = read(other);
        if (other.member.loop().leader() == leader.id()) {
            return Optional.of(asked);
        }
        network.isolate(leader.id(), false);
        return Optional.empty();
    }

    /** Asks for a linearizable read; completes with why it failed, or with the empty string. */
    private static CompletableFuture<String> read(WiredMember member) {
        CompletableFuture<String> outcome = new CompletableFuture<>();
        member.member
                .services()
                .pipeline()
                .reads()
                .whenLinearizable(failure -> outcome.complete(failure == null ? "" : failure.text()));
        return outcome;
    }

    private static void await(Callable<Boolean> condition) {
        Await.that("the members").until(condition);
    }
}
