package dev.quoin.api.filter;

import dev.quoin.api.server.MemberException;
import java.time.Duration;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A service that inspects, and may refuse, the authorised v3 requests that clients send to this member over any
 * protocol. The member calls filters in descending order of {@code service.ranking}, and the first refusal ends the
 * request. Filters can be registered and unregistered while the member serves. They never run when a log entry is
 * applied, so members with different filters hold the same data.
 *
 * <p>While a filter's bundle is installed and the filter is absent, the requests that it would see wait for it: while the bundle
 * is updated, stopped or unresolved, and while its component waits for a configuration or a service, or has failed. Nothing
 * waits for a component that is disabled or declared {@link #IDLE}. So a filter that reads keys in order to start must do that as
 * {@code Caller.LOCAL}.
 *
 * <p>No filter sees {@code Authenticate}, the requests of the member's own process ({@code Caller.LOCAL}), or root's
 * requests that get, add or delete {@link #SETTINGS_ROLE}. Nor does it see root's requests that concern only keys under
 * {@link #SETTINGS_PREFIX}, keys under {@code _quoin/deploy/}, and the keys from which the feature {@code cluster-config}
 * configures a filter's bundle. Reads of those configuration keys bypass the filters for every authorised user.
 */
@ConsumerType
public interface RequestFilter {
    /** Service property, {@code String[]}: the {@linkplain FilteredRequest#method methods} that the filter sees. Default: all. */
    String METHODS = "quoin.filter.methods";

    /**
     * Service property, {@code true} or {@code false} (the default): whether {@code LeaseKeepAlive}, {@code LeaseRevoke}, {@code
     * DeleteRange}, {@code Compact} and transactions whose only operations are deletes bypass the filter.
     * If so, the filter never sees these requests, and they do not wait while it is absent.
     */
    String SKIP_ESSENTIAL = "quoin.filter.skip-essential";

    /**
     * Service property, {@code true} or {@code false} (the default): whether the filter has no rules at present. It then sees no
     * request and costs nothing, but unlike one that is unregistered it satisfies {@code --required-filters}.
     */
    String IDLE = "quoin.filter.idle";

    /**
     * The key prefix under which filters store their settings. These keys have no special protection until the role
     * {@link #SETTINGS_ROLE} is added.
     */
    String SETTINGS_PREFIX = "_quoin/filters/";

    /**
     * While a role of this name exists, only root may write under {@link #SETTINGS_PREFIX}, whatever the roles of others permit.
     * It needs no permissions and no users. A filter should ignore its settings unless {@code Member.filterSettingsReserved}.
     */
    String SETTINGS_ROLE = "quoin-filters";

    /**
     * Checks a request, and allows it by returning normally.
     *
     * <p>The member calls this method concurrently, on threads dedicated to this filter. It may block briefly. If it
     * takes more than a second, the request fails with {@code UNAVAILABLE}. If it throws anything other than a
     * {@link MemberException}, the request fails with {@code INTERNAL}.
     *
     * @throws MemberException to refuse the request; the client gets its code and text
     */
    void check(FilteredRequest request) throws MemberException;

    /**
     * Returns whether the member should delay the request. It is called before {@link #check}, with the same threads,
     * time limit and handling of exceptions.
     *
     * <p>A deferred request occupies no thread. The member calls this method again, at first after a few milliseconds
     * and later twice a second. A request that is still deferred at its deadline, or after a minute, fails with
     * {@code UNAVAILABLE}.
     *
     * @param waited for how long the member has held the request so far, for any filter
     * @throws MemberException to refuse the request
     */
    default boolean defers(FilteredRequest request, Duration waited) throws MemberException {
        return false;
    }
}
