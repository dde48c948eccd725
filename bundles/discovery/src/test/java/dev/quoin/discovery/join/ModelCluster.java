package dev.quoin.discovery.join;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveResponse;
import dev.quoin.rpc.etcdserverpb.Member;
import dev.quoin.rpc.etcdserverpb.MemberAddRequest;
import dev.quoin.rpc.etcdserverpb.MemberAddResponse;
import dev.quoin.rpc.etcdserverpb.MemberListRequest;
import dev.quoin.rpc.etcdserverpb.MemberListResponse;
import dev.quoin.rpc.etcdserverpb.MemberPromoteRequest;
import dev.quoin.rpc.etcdserverpb.MemberPromoteResponse;
import dev.quoin.rpc.etcdserverpb.MemberRemoveRequest;
import dev.quoin.rpc.etcdserverpb.MemberRemoveResponse;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The membership rules of etcd 3.4, with the voters m1 to m3 and a clock that only pauses advance. */
final class ModelCluster implements ClusterCalls {
    /** Ends an attempt as a crash would. */
    static final class Stopped extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    final Map<Long, Member> members = new TreeMap<>();
    final Map<Long, Long> leases = new TreeMap<>();
    int refusedAdditions;
    final List<String> changes = new ArrayList<>();

    /** The URLs at which nothing answers. */
    final Set<String> silent = new HashSet<>();

    String version = "3.4.23";
    boolean hasQuorum = true;

    /** Runs before and after each call takes effect. */
    Runnable aroundCalls = () -> {};

    private long seconds;
    private long lastId;

    ModelCluster() {
        for (String name : List.of("m1", "m2", "m3")) {
            add(Member.newBuilder()
                    .setName(name)
                    .addPeerURLs("http://" + name + ":2380")
                    .addClientURLs("http://" + name + ":2379"));
        }
    }

    Member add(Member.Builder member) {
        members.put(++lastId, member.setID(lastId).build());
        return members.get(lastId);
    }

    @Override
    public <Q extends Message, R> R call(String endpoint, MethodDescriptor<Q, R> method, Q request) {
        aroundCalls.run();
        Member asked = members.values().stream()
                .filter(member -> member.getClientURLsList().contains(endpoint) && accepts(endpoint))
                .findAny()
                .orElseThrow(Status.UNAVAILABLE::asRuntimeException);
        Message.Builder response = answer(asked, request);
        aroundCalls.run();
        return method.parseResponse(response.build().toByteString().newInput());
    }

    private Message.Builder answer(Member asked, Message request) {
        if (request instanceof StatusRequest) {
            return StatusResponse.newBuilder()
                    .setHeader(ResponseHeader.newBuilder().setMemberId(asked.getID()))
                    .setLeader(1)
                    .setVersion(version);
        } else if (request instanceof MemberListRequest) {
            return MemberListResponse.newBuilder().addAllMembers(members.values());
        } else if (!hasQuorum) {
            throw Status.UNAVAILABLE.asRuntimeException();
        } else if (request instanceof LeaseGrantRequest grant) {
            leases.put(grant.getID(), grant.getTTL());
        } else if (request instanceof LeaseRevokeRequest revocation) {
            leases.remove(revocation.getID());
        } else if (request instanceof LeaseTimeToLiveRequest question) {
            return LeaseTimeToLiveResponse.newBuilder().setGrantedTTL(leases.getOrDefault(question.getID(), 0L));
        } else if (request instanceof MemberPromoteRequest promotion) {
            members.compute(
                    promotion.getID(),
                    (id, member) -> member.toBuilder().setIsLearner(false).build());
            return MemberPromoteResponse.newBuilder().addAllMembers(members.values());
        } else if (request instanceof MemberRemoveRequest removal) {
            changes.add("remove " + members.remove(removal.getID()).getPeerURLs(0));
            return MemberRemoveResponse.newBuilder();
        } else if (request instanceof MemberAddRequest addition) {
            assertThat(addition.getIsLearner()).isTrue();
            if (members.values().stream().anyMatch(Member::getIsLearner)) {
                refusedAdditions++;
                throw Status.FAILED_PRECONDITION
                        .withDescription("etcdserver: too many learner members in cluster")
                        .asRuntimeException();
            }
            changes.add("add " + addition.getPeerURLs(0));
            return MemberAddResponse.newBuilder()
                    .setMember(add(Member.newBuilder().setIsLearner(true).addAllPeerURLs(addition.getPeerURLsList())));
        }
        return RangeResponse.newBuilder();
    }

    @Override
    public boolean accepts(String url) {
        return !silent.contains(url);
    }

    @Override
    public long seconds() {
        return seconds;
    }

    @Override
    public void pause() {
        if (++seconds % 100 == 0) {
            throw new Stopped();
        }
    }
}
