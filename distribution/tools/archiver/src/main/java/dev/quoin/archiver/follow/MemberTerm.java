package dev.quoin.archiver.follow;

import dev.quoin.rpc.archive.ReadLogResponse;

/** The member that sent a response, and its Raft term. {@code --force-new-cluster} raises the term. */
record MemberTerm(long member, long term) {

    static MemberTerm of(ReadLogResponse response) {
        return new MemberTerm(
                response.getHeader().getMemberId(), response.getHeader().getRaftTerm());
    }
}
