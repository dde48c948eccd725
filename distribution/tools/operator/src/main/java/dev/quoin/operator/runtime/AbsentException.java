package dev.quoin.operator.runtime;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;

/** An object that a spec names does not exist. */
public final class AbsentException extends IOException {
    private static final long serialVersionUID = 1L;
    private static final Duration GRACE = Duration.ofMinutes(1);

    public AbsentException(String field, String kind, String name) {
        super(field + ": " + kind + " " + name + " does not exist");
    }

    /** Whether to wait for it: one {@code kubectl apply} may create a resource before the objects that it names. */
    public static boolean mayStillAppear(Exception failure, HasMetadata referrer, Instant now) {
        return failure instanceof AbsentException
                && now.isBefore(Instant.parse(referrer.getMetadata().getCreationTimestamp())
                        .plus(GRACE));
    }
}
