package dev.quoin.server.service.auth;

import dev.quoin.api.auth.AuthState;
import dev.quoin.api.login.Logins;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.server.access.AuthorizationFilter;
import dev.quoin.server.access.Call;
import dev.quoin.server.access.Call.Kind;
import dev.quoin.server.access.login.Logouts;
import dev.quoin.server.access.policy.Authorizer;
import dev.quoin.server.access.policy.Requirement;
import dev.quoin.server.proposal.Guard;
import dev.quoin.server.proposal.Proposals;

/** Describes and ends the logins of one run of the member. Any thread. */
final class LoginCalls implements Logins {
    private final Authorizer authorizer;
    private final AuthorizationFilter filter;
    private final Guard guard;
    private final Proposals proposals;

    LoginCalls(Authorizer authorizer, AuthorizationFilter filter, Guard guard, Proposals proposals) {
        this.authorizer = authorizer;
        this.filter = filter;
        this.guard = guard;
        this.proposals = proposals;
    }

    @Override
    public void describe(Caller caller, Reply<Description> reply) {
        filter.admit(new Call(caller, "DescribeLogin", null, Kind.LOCAL_READ, Requirement.NOTHING), reply, checked -> {
            AuthState state = authorizer.store().state();
            boolean root = authorizer.refusal(state, caller, Requirement.ROOT) == null;
            checked.done(
                    new Description(state.enabled(), authorizer.identity(caller).user(), root, state.revision()));
        });
    }

    /** Tells the members of all logouts again. One that fails, as at a change of the leader, is proposed after the next snapshot. */
    void repeatLogouts() {
        authorizer.logouts().entries().forEach(entry -> proposals.propose(entry, outcome -> {}));
    }

    @Override
    public void end(Caller caller, Reply<String> reply) {
        if (guard.refused(Guard.Action.ADMINISTER, reply)) {
            return;
        }
        filter.admit(new Call(caller, "Logout", null, Kind.WRITE, Requirement.USER), reply, checked -> {
            String user = authorizer.identity(caller).user();
            if (user.isEmpty() || caller.token().isEmpty()) {
                checked.done("");
                return;
            }
            proposals.propose(Logouts.entry(user, Authorizer.token(caller)), outcome -> {
                MemberException failure = outcome.failure();
                if (failure == null) {
                    checked.done(user);
                } else {
                    checked.failed(failure);
                }
            });
        });
    }
}
