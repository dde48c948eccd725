package dev.quoin.server.dispatch;

import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.common.errors.SafeCaller;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The watches that one bundle has registered with the member, which end when the bundle stops. Any thread. */
public final class Scope implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Scope.class);

    /** A v3 watch stream or a v2 watch. */
    interface Registration {
        /** Removes the watch from the member, and notifies the bundle. */
        void end();
    }

    private final RequestSource source;
    private final Consumer<Throwable> failures;
    private final Set<Registration> registrations = new LinkedHashSet<>();
    private boolean closed;

    /** @param bundle the bundle's name, for the log */
    public Scope(RequestSource source, String bundle) {
        this(
                source,
                failure -> LOG.atError()
                        .addKeyValue("bundle", bundle)
                        .setCause(failure)
                        .log("a bundle's callback failed; ended its call"));
    }

    /** @param failures takes what the bundle's callbacks throw */
    public Scope(RequestSource source, Consumer<Throwable> failures) {
        this.source = source;
        this.failures = failures;
    }

    RequestSource source() {
        return source;
    }

    /** The member's services; throws unless it is ready. */
    MemberRequests require() throws MemberException {
        MemberRequests member = source.serving();
        if (member == null) {
            throw notServing();
        }
        return member;
    }

    MemberException notServing() {
        return notServing(source);
    }

    /** The refusal of a member that does not serve, with what it waits for. */
    public static MemberException notServing(RequestSource source) {
        String step = source.waitingFor();
        if (step.isEmpty() && source.serving() == null && source.answering() != null) {
            return new MemberException(EtcdError.STOPPED, "the member is apart from its cluster; see its page /readyz");
        }
        return step.isEmpty()
                ? new MemberException(EtcdError.STOPPED)
                : new MemberException(EtcdError.STOPPED, "the member is starting: " + step);
    }

    synchronized void add(Registration registration) throws MemberException {
        if (closed) {
            throw new MemberException(EtcdError.STOPPED);
        }
        registrations.add(registration);
    }

    synchronized void remove(Registration registration) {
        registrations.remove(registration);
    }

    /** Runs a callback of the bundle; false if it threw. */
    boolean run(Runnable callback) {
        return SafeCaller.run(callback::run, failures::accept);
    }

    /** Returns the answer of a callback of the bundle, or {@code ifFailed} if it threw. */
    <T> T call(Supplier<T> callback, T ifFailed) {
        return SafeCaller.call(callback::get, failure -> {
            failed(failure);
            return ifFailed;
        });
    }

    void failed(Throwable failure) {
        failures.accept(failure);
    }

    /** Ends all registrations, and refuses new ones. Requests in progress are still answered. */
    @Override
    public void close() {
        List<Registration> open;
        synchronized (this) {
            closed = true;
            open = List.copyOf(registrations);
            registrations.clear();
        }
        open.forEach(Registration::end);
    }
}
