package dev.quoin.spring;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes an application without {@code quoin.members} wait for its member only while a cluster with a leader answers that member. A rolling
 * update then waits for each vote. But a scheduler may start a copy, or publish a name, only once a copy is ready, as a StatefulSet does by
 * default. The cluster then depends on this copy's readiness, which must not depend on the cluster. One thread at a time.
 */
final class LeaderWait {
    /** Outlasts an election after the JVM's 10 s of remembering that a name did not resolve, and the 5 s before a member is replaced. */
    static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final Logger LOG = LoggerFactory.getLogger(LeaderWait.class);

    /** The contact between a member that is not ready and its cluster. */
    enum Contact {
        /** A leader answers the member, or the problem is the member's own. */
        ANSWERED,
        NO_LEADER,
        /** The others cannot connect to the member. */
        UNREACHABLE
    }

    private final Function<Set<String>, Contact> contacts;
    private final LongSupplier nanos;

    private boolean started;
    private boolean waiting = true;
    private long answeredAt;

    /** It lasts until the member is ready, because an application that stopped being ready would lose its name again. */
    private boolean readyToBeReached;

    private boolean warned;

    /** Takes what finds the contact for the codes of a member's problems. */
    LeaderWait(Function<Set<String>, Contact> contacts, LongSupplier nanos) {
        this.contacts = contacts;
        this.nanos = nanos;
    }

    /** Takes the result of each check of the member, and returns why the application is not ready. */
    Optional<String> next(Map<String, String> problems) {
        Optional<String> problem = Checks.text(problems);
        if (problem.isEmpty()) {
            waiting = false;
            readyToBeReached = false;
            warned = false;
            return problem;
        }
        Contact contact = readyToBeReached ? Contact.UNREACHABLE : contacts.apply(problems.keySet());
        long now = nanos.getAsLong();
        if (!started || contact == Contact.ANSWERED) {
            started = true;
            answeredAt = now;
        }
        waiting = contact == Contact.ANSWERED || (waiting && now - answeredAt < PATIENCE.toNanos());
        if (waiting) {
            return problem;
        }
        readyToBeReached = contact == Contact.UNREACHABLE;
        if (!warned) {
            warned = true;
            LOG.warn(
                    "the application is ready without its member, which no cluster with a leader answers: {}. With quoin.members it would wait",
                    problem.get());
        }
        return Optional.empty();
    }
}
