package com.example.guard;

import dev.quoin.api.filter.FilteredRequest;
import dev.quoin.api.filter.RequestFilter;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;

/**
 * Refuses puts under {@code forbidden/}, and throws at a put of {@code defect}. It takes a while to load its rules, so that it is
 * absent for long enough to matter.
 */
public final class GuardFilter implements RequestFilter {
    private static final long LOADING_MILLIS = 200;

    public GuardFilter() throws InterruptedException {
        Thread.sleep(LOADING_MILLIS);
    }

    @Override
    public void check(FilteredRequest request) throws MemberException {
        if (request.puts().stream().anyMatch(put -> put.getKey().toStringUtf8().startsWith("forbidden/"))) {
            throw new MemberException(EtcdError.Code.INVALID_ARGUMENT, "this key is forbidden");
        }
        if (request.puts().stream().anyMatch(put -> put.getKey().toStringUtf8().equals("defect"))) {
            throw new IllegalStateException("the guard has a defect");
        }
    }
}
