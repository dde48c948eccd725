package com.example.rule;

import dev.quoin.api.filter.FilteredRequest;
import dev.quoin.api.filter.RequestFilter;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import java.util.Map;

/** Refuses puts under a configured prefix. It fails to activate on the member that the property {@code fails-on} names. */
public final class RuleFilter implements RequestFilter {
    private final String prefix;

    public RuleFilter(Map<String, Object> properties) {
        prefix = (String) properties.get("prefix");
        if (properties.get("member").equals(properties.get("fails-on"))) {
            throw new IllegalStateException("the rule does not work on this member");
        }
    }

    @Override
    public void check(FilteredRequest request) throws MemberException {
        if (request.puts().stream().anyMatch(put -> put.getKey().toStringUtf8().startsWith(prefix))) {
            throw new MemberException(EtcdError.Code.INVALID_ARGUMENT, "this key is forbidden");
        }
    }
}
