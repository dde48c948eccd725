package com.example.good;

import dev.quoin.api.filter.FilteredRequest;
import dev.quoin.api.filter.RequestFilter;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import java.util.Map;

/** Refuses the key {@code forbidden}, and the key that is its component's name. */
public final class GoodFilter implements RequestFilter {
    private final Object name;

    /** Takes {@code millis} to start. */
    public GoodFilter(Map<String, Object> properties) throws InterruptedException {
        name = properties.get("component.name");
        Thread.sleep(Long.parseLong((String) properties.get("millis")));
    }

    @Override
    public void check(FilteredRequest request) throws MemberException {
        if (request.puts().stream()
                .map(put -> put.getKey().toStringUtf8())
                .anyMatch(key -> key.equals(name) || key.equals("forbidden"))) {
            throw new MemberException(EtcdError.Code.INVALID_ARGUMENT, "this key is forbidden");
        }
    }
}
