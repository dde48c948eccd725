package dev.quoin.console;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.login.Logins;
import dev.quoin.api.operations.Operations;
import dev.quoin.api.providers.Providers;
import dev.quoin.api.server.Member;
import dev.quoin.api.status.MemberProblems;
import org.jspecify.annotations.Nullable;

/**
 * What one request is served with. A service is null while its bundle does not run.
 *
 * @param v2 the handler of {@code /v2/}
 */
record Services(
        Member member,
        Logins logins,
        @Nullable MemberProblems problems,
        @Nullable Operations operations,
        @Nullable Providers providers,
        @Nullable HttpHandler v2,
        SharedFlags flags) {}
