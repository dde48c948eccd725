package dev.quoin.server.admission;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.server.admission.PeerSurvey.Answer;
import dev.quoin.server.membership.MemberIds;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;

/**
 * Lets members compare their {@code --initial-cluster-token} without telling it. A member reports a hash of the token and its own ID.
 *
 * <p>Release 1.5.0 takes a member that does not tell the token for a stranger, and itself tells it to anyone. So the token is added where
 * that gives nothing away: if it is the default, and while another member's answers have it in place of the hash.
 */
final class ClusterToken {
    private static final String DEFAULT = "etcd-cluster";

    private ClusterToken() {}

    /** Returns whether another process has reported this token. */
    static boolean isOf(PeerState other, String token) {
        return other.tokenHash().isEmpty()
                ? other.token().equals(token)
                : other.tokenHash().equals(hash(token, other.id()));
    }

    /** Returns whether one of the processes that have answered needs to be told this token. */
    static boolean isNeededBy(List<Answer> answers, String token) {
        return answers.stream()
                .map(Answer::state)
                .filter(Objects::nonNull)
                .anyMatch(other -> other.tokenHash().isEmpty() && other.token().equals(token));
    }

    /** Returns what an answer may say in place of the token. */
    static String shown(String token, boolean isNeeded) {
        return isNeeded || token.equals(DEFAULT) ? token : "";
    }

    static String hash(String token, long member) {
        try {
            byte[] input = (MemberIds.hex(member) + " " + token).getBytes(UTF_8);
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(input));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
