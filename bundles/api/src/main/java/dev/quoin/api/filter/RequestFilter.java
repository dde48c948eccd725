package dev.quoin.api.filter;

import dev.quoin.api.server.MemberException;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Sees the authorised v3 requests that clients send to this member, by any route, and may refuse them. Filters are
 * asked in the order of their {@code service.ranking}, the highest first, and the first refusal ends the request. They
 * come and go while the member serves. They never run when an entry is applied, so members with different filters hold
 * the same data.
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
     * DeleteRange}, {@code Compact} and transactions that delete and do not put pass without waiting for the filter.
     */
    String SKIP_ESSENTIAL = "quoin.filter.skip-essential";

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
}
