package dev.quoin.console;

import dev.quoin.api.login.Logins;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.Member;
import dev.quoin.api.status.MemberProblems;
import dev.quoin.api.status.Problem;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What any user may know of this member. */
final class MemberState {

    /** The other problems name bundles and settings, which only root may know. */
    private static final Set<Problem.Code> FOR_ALL_USERS =
            Set.of(Problem.Code.ALARM, Problem.Code.PEER_UNREACHABLE, Problem.Code.QUORUM, Problem.Code.CERTIFICATE);

    private MemberState() {}

    /** The gateway has this too, but not while {@code v3} is stopped. */
    static Response status(StatusResponse status) {
        return Response.json(
                200,
                Map.<String, Object>of(
                        "id", Long.toHexString(status.getHeader().getMemberId()),
                        "leader", status.getLeader() == 0 ? "" : Long.toHexString(status.getLeader()),
                        "version", status.getVersion(),
                        "revision", status.getHeader().getRevision(),
                        "term", status.getRaftTerm(),
                        "committed", status.getRaftIndex(),
                        "applied", status.getRaftAppliedIndex(),
                        "size", status.getDbSize(),
                        "sizeInUse", status.getDbSizeInUse(),
                        "errors", List.copyOf(status.getErrorsList())));
    }

    /** Tells the page which controls to offer, and whether anything has changed. Each call is still authorized by itself. */
    static Response session(Member member, Logins.Description login) {
        if (isAnonymous(login)) {
            return loginNeeded();
        }
        return Response.json(
                200,
                Map.<String, Object>of(
                        "auth", login.enabled(),
                        "user", login.user(),
                        "root", login.root(),
                        "authRevision", login.revision(),
                        "revision", member.header().getRevision(),
                        "hasLeader", member.hasLeader()));
    }

    /** The list that {@code quoin status} prints. */
    static Response problems(@Nullable MemberProblems source, Logins.Description login) {
        if (isAnonymous(login)) {
            return loginNeeded();
        }
        List<Problem> all = source == null ? List.of() : source.problems();
        return Response.json(
                200,
                all.stream()
                        .filter(problem -> login.root() || FOR_ALL_USERS.contains(problem.code()))
                        .map(problem -> Map.of("code", problem.code().id(), "text", problem.text()))
                        .toList());
    }

    private static boolean isAnonymous(Logins.Description login) {
        return login.enabled() && login.user().isEmpty();
    }

    private static Response loginNeeded() {
        return Response.error(401, EtcdError.USER_EMPTY.text());
    }
}
