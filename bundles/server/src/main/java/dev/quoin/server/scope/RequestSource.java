package dev.quoin.server.scope;

import org.jspecify.annotations.Nullable;

/** The member across its restarts. Any thread; does not block. */
public interface RequestSource {
    /** The requests of a member that serves, else null. Every client request is admitted by this method. */
    @Nullable
    MemberRequests serving();

    /** The requests of a member that runs, also before it serves, else null. For the process's own diagnosis. */
    @Nullable
    MemberRequests started();

    /** As {@link dev.quoin.api.server.Member#waitingFor}. */
    String waitingFor();
}
