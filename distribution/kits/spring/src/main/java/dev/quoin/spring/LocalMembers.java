package dev.quoin.spring;

import dev.quoin.embedded.EmbeddedMember;
import dev.quoin.embedded.MemberException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The application's member beans, usually one. Its methods name no type of quoin-embedded, which their callers may lack. */
final class LocalMembers {
    static final String SILENT = "the embedded member has not answered within " + Checks.TIMEOUT_SECONDS
            + " s; check that a majority of its cluster runs and can be reached";

    private final List<EmbeddedMember> members;
    private final boolean leftOut;

    /** @param leftOut whether the cluster is meant to remove the member, so that its removal is no failure */
    LocalMembers(List<EmbeddedMember> members, boolean leftOut) {
        this.members = members;
        this.leftOut = leftOut;
    }

    static boolean isRemoval(Throwable cause) {
        return cause instanceof MemberException failure && failure.isRemoved();
    }

    private boolean isExpected(Throwable cause) {
        return leftOut && isRemoval(cause);
    }

    private boolean hasRetired(EmbeddedMember member) {
        CompletableFuture<MemberException> failure = member.failure();
        return failure.isDone() && !failure.isCompletedExceptionally() && isExpected(failure.join());
    }

    /** Starts one of the {@link Checks} for each member. */
    List<Checks.Check> checkReadiness() {
        return members.stream()
                .filter(member -> !hasRetired(member))
                .map(member -> new Checks.Check(member.readinessProblems(), Map.of("no_leader", SILENT)))
                .toList();
    }

    List<String> warnings() {
        return members.stream().flatMap(member -> member.warnings().stream()).toList();
    }

    List<String> clientUrls() {
        return members.stream()
                .flatMap(member -> member.clientUrls().stream())
                .map(URI::toString)
                .toList();
    }

    /** Returns whether a member has failed or was closed. */
    boolean hasStopped() {
        return members.stream().anyMatch(member -> member.failure().isDone());
    }

    /** Calls the listener when a member fails, or at once if one has. */
    void onFailure(Consumer<Throwable> listener) {
        for (EmbeddedMember member : members) {
            var unused = member.failure().thenAccept(cause -> {
                if (!isExpected(cause)) {
                    listener.accept(cause);
                }
            });
        }
    }
}
