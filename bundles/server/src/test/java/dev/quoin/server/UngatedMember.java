package dev.quoin.server;

import dev.quoin.server.dispatch.MemberRequests;
import dev.quoin.server.dispatch.RequestSource;
import dev.quoin.server.dispatch.Scope;

/** A member that takes requests before it is ready, through the same dispatcher and authoriser as a bundle's. */
record UngatedMember(EtcdServer member) implements RequestSource {
    /** A failure in a test's callback is thrown on, where a bundle's would only be logged. */
    static Scope scope(EtcdServer member) {
        return new Scope(new UngatedMember(member), failure -> {
            if (failure instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            throw (Error) failure;
        });
    }

    @Override
    public MemberRequests serving() {
        return member.services().requests();
    }

    @Override
    public MemberRequests started() {
        return member.services().requests();
    }

    @Override
    public String waitingFor() {
        return "";
    }
}
