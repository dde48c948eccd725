package dev.quoin.server.status;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.peer.PeerResponse;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberInquiry;
import dev.quoin.server.membership.MemberInquiry.Question;
import dev.quoin.server.membership.PeerSoftware;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** Asks other members what they run, on their peer ports. The futures never fail. */
final class PeerReports {
    private static final Pattern VERSION = Pattern.compile("\"etcdserver\":\\s*\"([\\w.+-]{1,64})\"");

    private PeerReports() {}

    /** Asks only for the server's own sections. The result is empty if the member does not answer. */
    static CompletableFuture<Optional<Report>> brief(MemberInquiry inquiry, ClusterMember member) {
        return status(inquiry, member, StatusPages.PEER_PATH + "?brief=true");
    }

    /** Asks for everything that the member can tell, which is less for etcd. */
    static CompletableFuture<Optional<Report>> full(MemberInquiry inquiry, ClusterMember member) {
        return status(inquiry, member, StatusPages.PEER_PATH)
                .thenCompose(report -> report.filter(Report.EMPTY::equals).isPresent()
                        ? identify(inquiry, member)
                        : CompletableFuture.completedFuture(report));
    }

    /** A member without the page gives {@link Report#EMPTY}. */
    private static CompletableFuture<Optional<Report>> status(
            MemberInquiry inquiry, ClusterMember member, String path) {
        return inquiry.ask(member, Question.of(path), (url, response, failure) -> {
            if (response == null) {
                return Optional.empty();
            }
            return response.status() == 404 ? Optional.of(Report.EMPTY) : Report.parse(response.body(), member.id());
        });
    }

    private static CompletableFuture<Optional<Report>> identify(MemberInquiry inquiry, ClusterMember member) {
        return PeerSoftware.ask(inquiry, member)
                .thenCompose(software -> software.filter(PeerSoftware::isEtcd).isPresent()
                        ? inquiry.ask(member, Question.of("/version"), MemberInquiry.Reading.ofGood(PeerReports::etcd))
                        : CompletableFuture.completedFuture(Optional.empty()));
    }

    private static Optional<Report> etcd(PeerResponse response) {
        return VERSION.matcher(new String(response.body(), UTF_8))
                .results()
                .findFirst()
                .map(version -> new Report(
                        Map.of(
                                Report.MEMBER, Map.of("release", "etcd " + version.group(1), "engine", "bbolt"),
                                Report.FILTERS, Map.of(),
                                Report.AUTHENTICATORS, Map.of()),
                        List.of(),
                        List.of("etcd runs no bundles, request filters or authenticators")));
    }
}
