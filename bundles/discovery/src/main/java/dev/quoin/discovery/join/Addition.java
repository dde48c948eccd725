package dev.quoin.discovery.join;

import dev.quoin.api.discovery.DiscoveryException;
import dev.quoin.api.join.JoinSettings;
import dev.quoin.api.join.Joining;
import dev.quoin.client.Keys;
import dev.quoin.common.admission.RemovalRules;
import dev.quoin.common.admission.RemovalRules.Claim;
import dev.quoin.common.admission.Silences;
import dev.quoin.rpc.etcdserverpb.Member;
import dev.quoin.rpc.etcdserverpb.MemberAddRequest;
import dev.quoin.rpc.etcdserverpb.MemberListRequest;
import dev.quoin.rpc.etcdserverpb.MemberRemoveRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds a member without data as a learner, through etcd's client API. The {@link RemovalRules} say who makes way for it, and the
 * cluster's answer says whether there is room. Each step follows from the current members alone, so a crash needs no record.
 *
 * <p>Members that join at once do so one after the other, since a cluster has one learner by default. They remove a
 * learner of {@code --join} that has been silent for 30 s, but never one that was added by hand. While a voter is down,
 * a new member is promoted only if the others would be a quorum without it; at level 3.4 it is added only while all are
 * up. A member that cannot reach the others' peer URLs has replaced nobody, and removes its own learner before it
 * exits.
 */
public final class Addition {

    /** The check of the peers also fails while they have not applied the latest change. */
    private static final long CHECK_SECONDS_MAX = 30;

    private static final long LOG_SECONDS = 30;
    private static final Logger LOG = LoggerFactory.getLogger(Addition.class);

    private final ClusterCalls calls;
    private final List<String> endpoints;
    private final Claim claim;
    private final Newcomer self;

    /** One round may take several time-outs for each endpoint. */
    private final Silences silences = new Silences(Duration.ofMinutes(10));

    private OptionalLong firstFailedCheck = OptionalLong.empty();
    private boolean askedToAdd;

    /** The members that had no room for another learner. Each request to add one is an entry in the log. */
    private List<Member> full = List.of();

    private String logged = "";
    private long loggedAt;

    private record View(String endpoint, long leader, List<Member> members) {}

    public Addition(ClusterCalls calls, JoinSettings settings, String name, List<String> peerUrls) {
        this.calls = calls;
        endpoints = new ArrayList<>(settings.endpoints());
        claim = Boolean.parseBoolean(settings.get("join-replace")) ? Claim.REQUESTED : Claim.NONE;
        self = new Newcomer(name, peerUrls);
    }

    /** Returns the members in the form of {@code --initial-cluster}, once they have passed the check. */
    public String run(Joining.PeerCheck peers) throws DiscoveryException, InterruptedException {
        if (endpoints.isEmpty()) {
            throw failure("--join names no endpoint; give the client URLs of running members");
        }
        while (true) {
            Optional<View> view = look();
            try {
                if (view.isPresent() && advance(view.get(), peers)) {
                    return self.initialCluster(view.get().members(), self::isAwaitedAs);
                }
            } catch (StatusRuntimeException e) {
                requireTemporary(e);
                waitFor(Refusals.text(e) + advice(e));
                // That member may be the only one that lacks a connection to another.
                Collections.rotate(endpoints, -1);
            }
            calls.pause();
        }
    }

    private Optional<View> look() throws DiscoveryException, InterruptedException {
        List<String> failures = new ArrayList<>();
        while (failures.size() < endpoints.size()) {
            try {
                return Optional.of(lookAt(endpoints.get(0)));
            } catch (StatusRuntimeException e) {
                requireTemporary(e);
                failures.add(endpoints.get(0) + ": " + Refusals.text(e));
                Collections.rotate(endpoints, -1);
            }
        }
        waitFor(
                "no endpoint is a voting member with a quorum (" + String.join("; ", failures)
                        + "). If the cluster has ever run, keep --join and restore its quorum: without --join this member would found another cluster");
        return Optional.empty();
    }

    private View lookAt(String endpoint) throws DiscoveryException, InterruptedException {
        StatusResponse status = status(endpoint);
        if (status.getVersion().matches("3\\.[0-3]\\..*")) {
            throw failure(
                    endpoint + " is etcd " + status.getVersion() + ", which has no learners; use etcdctl member add");
        }
        try {
            // etcd 3.4 lists the members from its own state, which a linearizable read brings up to date.
            calls.call(
                    endpoint,
                    KVGrpc.getRangeMethod(),
                    RangeRequest.newBuilder()
                            .setKey(Keys.of("health"))
                            .setCountOnly(true)
                            .build());
        } catch (StatusRuntimeException e) {
            if (Refusals.isOutage(e)) {
                throw e;
            }
        }
        MemberListRequest list =
                MemberListRequest.newBuilder().setLinearizable(true).build();
        return new View(
                endpoint,
                status.getLeader(),
                calls.call(endpoint, ClusterGrpc.getMemberListMethod(), list).getMembersList());
    }

    /** Makes the next change, and returns true if none is left. */
    private boolean advance(View view, Joining.PeerCheck peers) throws DiscoveryException, InterruptedException {
        Optional<Member> own = view.members().stream().filter(self::isAwaitedAs).findFirst();
        self.checkAgainst(view.members());
        Optional<Member> rival = view.members().stream().filter(self::isRival).findFirst();
        if (rival.isPresent()) {
            replace(view, rival.get(), peers);
        } else if (own.isPresent()) {
            return passes(view, own.get(), peers);
        } else if (view.members().equals(full)) {
            makeRoom(view);
        } else {
            add(view);
        }
        return false;
    }

    private void makeRoom(View view) throws InterruptedException {
        awaitLearners(view);
        for (Member learner :
                view.members().stream().filter(Member::getIsLearner).toList()) {
            Optional<Duration> silence =
                    RemovalRules.ofLearner(new JoinLease(calls, view.endpoint(), learner.getPeerURLsList()).exists());
            if (silence.isEmpty()) {
                continue;
            }
            if (answers(learner)) {
                silences.answered(learner.getID());
            } else if (isSilentFor(silence.get(), learner)) {
                remove(view, learner);
                return;
            }
        }
    }

    private boolean isSilentFor(Duration silence, Member member) {
        return silences.silent(member.getID(), TimeUnit.SECONDS.toNanos(calls.seconds()))
                        .compareTo(silence)
                >= 0;
    }

    private void add(View view) throws InterruptedException {
        JoinLease lease = new JoinLease(calls, view.endpoint(), self.peerUrls());
        if (!lease.exists()) {
            lease.grant();
        }
        askedToAdd = true;
        MemberAddRequest request = MemberAddRequest.newBuilder()
                .addAllPeerURLs(self.peerUrls())
                .setIsLearner(true)
                .build();
        try {
            Member added = calls.call(view.endpoint(), ClusterGrpc.getMemberAddMethod(), request)
                    .getMember();
            LOG.info("added this member to the cluster as the learner {}", Long.toHexString(added.getID()));
        } catch (StatusRuntimeException e) {
            if (!Refusals.text(e).contains("too many learner")) {
                throw e;
            }
            lease.revoke();
            full = view.members().stream().anyMatch(Member::getIsLearner) ? view.members() : List.of();
        }
    }

    private void awaitLearners(View view) {
        waitFor("too many learner members in cluster; "
                + view.members().stream()
                        .filter(Member::getIsLearner)
                        .map(Newcomer::describe)
                        .collect(Collectors.joining(" or "))
                + " must first be promoted or removed");
    }

    private void replace(View view, Member old, Joining.PeerCheck peers)
            throws DiscoveryException, InterruptedException {
        // Nobody has checked this member's name or URLs, so only the flag entitles it to a place.
        Optional<Duration> silence = RemovalRules.ofRival(claim, false, false);
        if (silence.isEmpty()) {
            throw failure(Newcomer.describe(old) + " has this member's name, but the data directory is empty."
                    + " Check --data-dir and --name; if that member's data is lost, set --join-replace");
        }
        if (view.leader() == old.getID() || answers(old)) {
            silences.answered(old.getID());
            waitFor(Newcomer.describe(old) + " is running, and is replaced only when it is down");
        } else if (isSilentFor(silence.get(), old) && passes(view, old, peers)) {
            firstFailedCheck = OptionalLong.empty();
            remove(view, old);
        }
    }

    /** This member listens at its own URLs already, so only an answer with the other's ID counts there. */
    private boolean answers(Member old) throws InterruptedException {
        if (old.getPeerURLsList().stream().anyMatch(url -> !self.peerUrls().contains(url) && calls.accepts(url))) {
            return true;
        }
        for (String url : old.getClientURLsList()) {
            try {
                if (status(url).getHeader().getMemberId() == old.getID()) {
                    return true;
                }
            } catch (StatusRuntimeException e) {
                LOG.debug("{} does not answer: {}", url, Refusals.text(e));
            }
        }
        return false;
    }

    /** Checks that this member could work with the others in the place of {@code own}. */
    private boolean passes(View view, Member own, Joining.PeerCheck peers)
            throws DiscoveryException, InterruptedException {
        try {
            peers.check(self.initialCluster(view.members(), own::equals));
            return true;
        } catch (DiscoveryException e) {
            firstFailedCheck = OptionalLong.of(firstFailedCheck.orElseGet(calls::seconds));
            if (calls.seconds() - firstFailedCheck.orElseThrow() < CHECK_SECONDS_MAX) {
                waitFor(String.valueOf(e.getMessage()));
                return false;
            }
            if (askedToAdd && own.getIsLearner() && self.isAwaitedAs(own)) {
                // A learner that never starts would keep all others from joining.
                remove(view, own);
            }
            throw failure(e.getMessage() + "; check this member's peer TLS files and its compatibility level");
        }
    }

    private void remove(View view, Member member) throws InterruptedException {
        calls.call(
                view.endpoint(),
                ClusterGrpc.getMemberRemoveMethod(),
                MemberRemoveRequest.newBuilder().setID(member.getID()).build());
        LOG.warn("removed {} from the cluster", Newcomer.describe(member));
        if (member.getIsLearner()) {
            new JoinLease(calls, view.endpoint(), member.getPeerURLsList()).revoke();
        }
    }

    private StatusResponse status(String endpoint) throws InterruptedException {
        return calls.call(endpoint, MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
    }

    private static String advice(StatusRuntimeException refusal) {
        return Refusals.text(refusal).contains("unhealthy cluster")
                ? "; if this lasts, start or remove the members that are down"
                : "";
    }

    private static void requireTemporary(StatusRuntimeException refusal) throws DiscoveryException {
        if (Refusals.isAuth(refusal)) {
            throw failure(Refusals.text(refusal)
                    + "; give the credentials of a user with the root role, as with --join-user");
        } else if (refusal.getStatus().getCode() == Status.Code.INVALID_ARGUMENT
                && !Refusals.text(refusal).contains("auth store")) {
            throw failure(Refusals.text(refusal));
        }
    }

    static DiscoveryException failure(String reason) {
        return new DiscoveryException("cannot join the cluster: " + reason);
    }

    private void waitFor(String reason) {
        if (!reason.equals(logged) || calls.seconds() - loggedAt >= LOG_SECONDS) {
            LOG.warn("waiting to join the cluster: {}", reason);
            logged = reason;
            loggedAt = calls.seconds();
        }
    }
}
