package dev.quoin.server.service.auth;

import dev.quoin.api.login.Logins;
import dev.quoin.server.access.AuthorizationFilter;
import dev.quoin.server.access.FilterSettings;
import dev.quoin.server.access.policy.Authorizer;
import dev.quoin.server.concurrent.MemberExecutors.Timer;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.service.MemberContext;
import dev.quoin.server.service.RequestPipeline;

/** Builds the Auth service and the filter that authorizes client requests. */
public final class AuthModule {

    private static final long KEY_RELOAD_MILLIS = 1_000;

    private final Authorizer authorizer;
    private final Timer timer;
    private final AuthorizationFilter filter;
    private final AuthCalls service;
    private final LoginCalls logins;

    /** @param decideVersion has a new cluster's version decided without the members that are late */
    public AuthModule(MemberContext member, RequestPipeline pipeline, Authorizer authorizer, Runnable decideVersion) {
        this.authorizer = authorizer;
        timer = pipeline.timer();
        authorizer.withdrawals().notifyOn(timer::now);
        MemberDependencies dependencies = member.dependencies();
        filter = new AuthorizationFilter(
                authorizer,
                pipeline.reads(),
                member.applied()::get,
                dependencies.filters(),
                new FilterSettings(member::keyValues),
                dependencies.executors(),
                member.meters());
        service = new AuthCalls(
                authorizer,
                filter,
                pipeline.guard(),
                pipeline.proposals(),
                pipeline.entries(),
                decideVersion,
                pipeline.reads(),
                member::header,
                member.level(),
                dependencies.executors());
        logins = new LoginCalls(authorizer, filter, pipeline.guard(), pipeline.proposals());
    }

    /** Schedules the reloading of the JWT keys. */
    public void start() {
        if (authorizer.store().signsTokens()) {
            timer.every(KEY_RELOAD_MILLIS, filter::reloadKeys);
        }
    }

    /** Follows a snapshot that another member has received, which may lack the logouts. Any thread. */
    public void snapshotSent() {
        timer.now(logins::repeatLogouts);
    }

    /** Closes the thread pools that check passwords and tokens. */
    public void close() {
        service.close();
        filter.close();
    }

    public AuthorizationFilter filter() {
        return filter;
    }

    public Logins logins() {
        return logins;
    }

    public AuthCalls service() {
        return service;
    }
}
