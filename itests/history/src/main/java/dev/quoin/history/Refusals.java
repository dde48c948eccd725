package dev.quoin.history;

import java.util.List;
import java.util.Set;

/** The errors of the v3 API by which clients know that a write was not applied. Every other one leaves the outcome open. */
public final class Refusals {

    private static final Set<String> CODES = Set.of(
            "INVALID_ARGUMENT",
            "NOT_FOUND",
            "PERMISSION_DENIED",
            "RESOURCE_EXHAUSTED",
            "FAILED_PRECONDITION",
            "OUT_OF_RANGE",
            "UNIMPLEMENTED",
            "DATA_LOSS",
            "UNAUTHENTICATED");

    private static final List<String> UNAVAILABLE =
            List.of("etcdserver: no leader", "etcdserver: not capable", "etcdserver: rpc not supported for learner");

    private Refusals() {}

    /** Whether an error, given by the name of its gRPC code and by its text, says that nothing was written. */
    public static boolean notApplied(String code, String text) {
        return CODES.contains(code)
                || (code.equals("UNAVAILABLE") && UNAVAILABLE.stream().anyMatch(text::contains));
    }
}
