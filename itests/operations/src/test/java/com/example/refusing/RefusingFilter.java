package com.example.refusing;

import dev.quoin.api.filter.FilteredRequest;
import dev.quoin.api.filter.RequestFilter;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;

/** Refuses all but the lease calls, which a lock needs first. */
public final class RefusingFilter implements RequestFilter {
    @Override
    public void check(FilteredRequest request) throws MemberException {
        if (!request.method().startsWith("Lease")) {
            throw new MemberException(EtcdError.Code.PERMISSION_DENIED, "no " + request.method() + " today");
        }
    }
}
