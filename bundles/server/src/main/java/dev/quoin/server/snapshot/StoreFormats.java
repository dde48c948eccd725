package dev.quoin.server.snapshot;

import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberInquiry;
import dev.quoin.server.membership.MemberInquiry.Question;
import dev.quoin.server.membership.MemberInquiry.Reading;
import dev.quoin.server.membership.Membership;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Asks another member for the format of its store's files, by {@code GET /quoin/store}. etcd answers with 404. */
public final class StoreFormats {

    private static final Question FORMAT = Question.of("/quoin/store");
    private static final Reading<String> LINE =
            Reading.ofGood(response -> Optional.of(new String(response.body(), StandardCharsets.UTF_8).strip()));

    private final Membership membership;
    private final MemberInquiry inquiry;

    public StoreFormats(Membership membership, MemberInquiry inquiry) {
        this.membership = membership;
        this.inquiry = inquiry;
    }

    /** The member's format; empty if it has none, is an etcd member, or does not answer. Never fails. */
    CompletableFuture<Optional<String>> of(long memberId) {
        ClusterMember member = membership.member(memberId);
        return member == null ? CompletableFuture.completedFuture(Optional.empty()) : inquiry.ask(member, FORMAT, LINE);
    }
}
