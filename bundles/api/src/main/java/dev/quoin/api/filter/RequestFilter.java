package dev.quoin.api.filter;

import dev.quoin.api.server.MemberException;
import java.time.Duration;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Sees the authorised v3 requests that clients send to this member, by any route, and may refuse them. Filters are
 * asked in the order of their {@code service.ranking}, the highest first, and the first refusal ends the request. They
 * come and go while the member serves. They never run when an entry is applied, so members with different filters hold
 * the same data.
 *
 * <p>While a filter is absent and expected, the requests that it would see wait for it: during an update, and while its component
 * waits for a service or has failed. So a filter that reads keys in order to start must do that as {@code Caller.LOCAL}.
 *
 * <p>No filter sees {@code Authenticate}, the requests of the member's own process ({@code Caller.LOCAL}), or root's
 * requests that concern only keys under {@link #SETTINGS_PREFIX} or that get, add or delete {@link #SETTINGS_ROLE}.
 */
@ConsumerType
public interface RequestFilter {
    /** Service property, {@code String[]}: the {@linkplain FilteredRequest#method methods} that the filter sees. Default: all. */
    String METHODS = "quoin.filter.methods";

    /**
     * Service property, {@code true} or {@code false} (the default): whether {@code LeaseKeepAlive}, {@code LeaseRevoke}, {@code
     * DeleteRange}, {@code Compact} and transactions whose only operations are deletes pass without waiting for the filter.
     */
    String SKIP_ESSENTIAL = "quoin.filter.skip-essential";

    /**
     * Service property, {@code true} or {@code false} (the default): whether the filter has no rules at present. It then sees no
     * request and costs nothing, but unlike one that is unregistered it satisfies {@code --required-filters}.
     */
    String IDLE = "quoin.filter.idle";

    /** Where filters keep their settings in the cluster. They are keys like any other until {@link #SETTINGS_ROLE} is added. */
    String SETTINGS_PREFIX = "_quoin/filters/";

    /**
     * While a role of this name exists, only root may write under {@link #SETTINGS_PREFIX}, whatever the roles of others permit.
     * It needs no permissions and no users. A filter should ignore its settings unless {@code Member.filterSettingsReserved}.
     */
    String SETTINGS_ROLE = "quoin-filters";

    /**
     * Returns to let the request pass. Called on threads that are this filter's alone, several at a time. It may block briefly: a
     * call that takes more than a second refuses its request with {@code UNAVAILABLE}, and one that throws anything else than a
     * {@link MemberException} refuses it with {@code INTERNAL}.
     *
     * @throws MemberException to refuse the request; the client gets its code and text
     */
    void check(FilteredRequest request) throws MemberException;

    /**
     * Whether the request has to wait. Called before {@link #check}, on the same terms. The member holds a deferred request without a
     * thread and asks again, at first after a few milliseconds and later twice a second. The request fails with {@code UNAVAILABLE}
     * at its deadline, or after a minute.
     *
     * @param waited for how long the member has held the request so far, for any filter
     * @throws MemberException to refuse the request
     */
    default boolean defers(FilteredRequest request, Duration waited) throws MemberException {
        return false;
    }
}
