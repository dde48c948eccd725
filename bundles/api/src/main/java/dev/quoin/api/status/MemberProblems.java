package dev.quoin.api.status;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/** The service with the result of this member's latest comparison with its cluster. It is thread-safe and does not block. */
@ProviderType
public interface MemberProblems {
    /**
     * Returns a problem for each request filter or authenticator that another member has and this member lacks,
     * followed by the problems of each {@link StatusSource}, the active alarms, the peer URLs that
     * do not answer, and the warnings about the cluster's voters.
     */
    List<Problem> problems();
}
