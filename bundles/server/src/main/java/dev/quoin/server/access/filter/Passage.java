package dev.quoin.server.access.filter;

import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import java.util.ArrayList;
import java.util.List;

/** One request on its way through the filters. It is with one runner or with {@link HeldRequests} at a time. */
final class Passage {
    final ClientRequest request;
    final Reply<?> reply;
    final Runnable serve;

    /** The filters that have let it pass. */
    final List<FilterRunner> passed = new ArrayList<>(2);

    /** For how long it has been held in all. */
    long heldMillis;
    /** Whether it is a deployment's sample, which does not wait for that deployment. */
    boolean sample;
    /** Whether a filter has refused it, as opposed to having failed on it. */
    boolean refused;

    private final FilterChain chain;

    Passage(FilterChain chain, ClientRequest request, Reply<?> reply, Runnable serve) {
        this.chain = chain;
        this.request = request;
        this.reply = reply;
        this.serve = serve;
    }

    /** Goes to the first of the present filters that it has not passed, or is served. */
    void proceed() {
        chain.proceed(this);
    }

    void defer(FilterRunner runner) {
        chain.defer(this, runner.name());
    }

    /** Fails it for lack of room in a queue. {@code RESOURCE_EXHAUSTED} would cancel a watcher for good. */
    void overflow() {
        reply.failed(
                request.method().equals("Watch")
                        ? new MemberException(EtcdError.Code.UNAVAILABLE, EtcdError.TOO_MANY_REQUESTS.text())
                        : new MemberException(EtcdError.TOO_MANY_REQUESTS));
    }
}
