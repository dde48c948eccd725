package dev.quoin.server;

import dev.quoin.api.login.Logins;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.Reply;
import dev.quoin.server.dispatch.Scope;
import java.util.function.Consumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Offers the logins of the member's current run. */
@Component
public final class LoginsComponent implements Logins {
    private final MemberStatus status;

    @Activate
    public LoginsComponent(@Reference MemberComponent member) {
        status = member.status();
    }

    @Override
    public void describe(Caller caller, Reply<Description> reply) {
        whileServing(reply, logins -> logins.describe(caller, reply));
    }

    @Override
    public void end(Caller caller, Reply<String> reply) {
        whileServing(reply, logins -> logins.end(caller, reply));
    }

    private void whileServing(Reply<?> reply, Consumer<Logins> call) {
        EtcdServer server = status.running();
        // Until a member has caught up, it may not know that authentication is enabled.
        if (server == null || status.serving() == null) {
            reply.failed(Scope.notServing(status));
        } else {
            call.accept(server.services().auth().logins());
        }
    }
}
