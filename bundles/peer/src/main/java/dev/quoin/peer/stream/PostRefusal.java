package dev.quoin.peer.stream;

import org.jspecify.annotations.Nullable;

/** Interprets the status of the response to a POST below {@code /raft}. */
public final class PostRefusal {
    /** The status by which a member says that this one was removed. */
    public static final int REMOVED = 403;

    private static final int TAKEN = 204;
    private static final int PRECONDITION = 412;
    private static final int REASON_CHARS_MAX = 500;

    private PostRefusal() {}

    /** The reason for the refusal, in etcd's words; null if the request succeeded. */
    public static @Nullable String of(int status, String body, String url) {
        return switch (status) {
            case TAKEN -> null;
            case REMOVED -> "the member has been permanently removed from the cluster";
            case PRECONDITION ->
                body.equals("incompatible version") || body.equals("cluster ID mismatch")
                        ? body
                        : "unhandled error \"" + body + "\" when precondition failed";
            default -> "unexpected http status " + status + " while posting to \"" + url + "\"" + reason(body);
        };
    }

    /** The receiver's own words, such as that its disk is full. */
    private static String reason(String body) {
        String line = body.lines().findFirst().orElse("").strip();
        return line.isEmpty() ? "" : ": " + line.substring(0, Math.min(line.length(), REASON_CHARS_MAX));
    }
}
