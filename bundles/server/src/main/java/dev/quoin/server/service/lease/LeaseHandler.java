package dev.quoin.server.service.lease;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.mvcc.Lessor;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveResponse;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.leasepb.LeaseInternalRequest;
import dev.quoin.rpc.leasepb.LeaseInternalResponse;
import dev.quoin.server.http.Responses;
import dev.quoin.server.proposal.CaughtUp;
import dev.quoin.server.proposal.Workers;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * {@code /leases} and {@code /leases/internal}: the renewals and TTL queries that followers forward to the leader, in protobuf.
 * A Quoin follower sends its renewals as {@link RenewalBatches}. A lease is reported as missing only after this member has
 * applied its commit index.
 *
 * <p>{@code POST /leases/internal} without a body gets status 400, where etcd closes the connection. A member that is
 * not the leader answers a TTL query with status 500, as etcd 3.6 does; etcd 3.4 reports an endless time. A protobuf
 * field of the wrong type is ignored as unknown, where Go refuses the message.
 */
public final class LeaseHandler {

    private static final int BODY_BYTES_MAX = 64 << 10;
    private static final String NOT_FOUND = "lease not found";
    private static final String NOT_PRIMARY = "not a primary lessor";

    private final Supplier<Lessor> lessor;
    private final CaughtUp caughtUp;
    private final Renewals renewals;
    private final Workers workers;

    public LeaseHandler(Supplier<Lessor> lessor, CaughtUp caughtUp, Renewals renewals, Workers workers) {
        this.lessor = lessor;
        this.caughtUp = caughtUp;
        this.renewals = renewals;
        this.workers = workers;
    }

    public void renew(HttpRequest request, HttpResponder responder) {
        if (refused(request, responder)) {
            return;
        }
        long id;
        try {
            id = LeaseKeepAliveRequest.parseFrom(request.body()).getID();
        } catch (InvalidProtocolBufferException e) {
            unreadable(responder);
            return;
        }
        if (renewals.knows(id)) {
            renew(id, responder);
        } else {
            whenCaughtUp(responder, () -> renew(id, responder));
        }
    }

    public void renewBatch(HttpRequest request, HttpResponder responder) {
        if (refused(request, responder)) {
            return;
        }
        long[] ids = RenewalBatches.decode(request.body());
        if (ids == null) {
            unreadable(responder);
            return;
        }
        Map<String, String> headers = Map.of("Content-Type", RenewalBatches.CONTENT_TYPE);
        renewals.renewAll(ids, results -> responder.respond(200, headers, RenewalBatches.encode(results)));
    }

    public void timeToLive(HttpRequest request, HttpResponder responder) {
        if (refused(request, responder)) {
            return;
        }
        LeaseInternalRequest question;
        try {
            question = LeaseInternalRequest.parseFrom(request.body());
        } catch (InvalidProtocolBufferException e) {
            unreadable(responder);
            return;
        }
        if (!question.hasLeaseTimeToLiveRequest()) {
            unreadable(responder);
            return;
        }
        LeaseTimeToLiveRequest lease = question.getLeaseTimeToLiveRequest();
        whenCaughtUp(responder, () -> {
            if (!lease.getKeys()) {
                timeToLive(lease, responder);
            } else if (!workers.read(
                    () -> timeToLive(lease, responder),
                    failure -> Responses.refuse(responder, 500, Map.of(), failure.text()))) {
                Responses.refuse(responder, 500, Map.of(), "too many requests");
            }
        });
    }

    private void renew(long id, HttpResponder responder) {
        Runnable notPrimary = () -> Responses.refuse(responder, 400, Map.of(), NOT_PRIMARY);
        Runnable confirmation = renewals.renew(id, ttl -> renewed(id, ttl, responder), failure -> notPrimary.run());
        Objects.requireNonNullElse(confirmation, notPrimary).run();
    }

    private static void renewed(long id, long ttl, HttpResponder responder) {
        if (ttl == 0) {
            Responses.refuse(responder, 404, Map.of(), NOT_FOUND);
        } else {
            answer(
                    responder,
                    LeaseKeepAliveResponse.newBuilder()
                            .setID(id)
                            .setTTL(ttl)
                            .build()
                            .toByteArray());
        }
    }

    private void timeToLive(LeaseTimeToLiveRequest request, HttpResponder responder) {
        LeaseTimeToLiveResponse.Builder known = LeaseCalls.known(lessor.get(), request);
        if (known == null) {
            Responses.refuse(responder, 404, Map.of(), NOT_FOUND);
        } else if (!lessor.get().primary()) {
            // etcd 3.4 would answer with an infinite TTL here. An error makes the follower retry with the leader.
            Responses.refuse(responder, 500, Map.of(), NOT_PRIMARY);
        } else {
            answer(
                    responder,
                    LeaseInternalResponse.newBuilder()
                            .setLeaseTimeToLiveResponse(known.setHeader(ResponseHeader.getDefaultInstance()))
                            .build()
                            .toByteArray());
        }
    }

    private void whenCaughtUp(HttpResponder responder, Runnable answer) {
        caughtUp.then(
                answer,
                () -> Responses.refuse(
                        responder, 408, Map.of(), "waiting for node to catch up its applied index has timed out"));
    }

    private static boolean refused(HttpRequest request, HttpResponder responder) {
        if (!request.method().equals("POST")) {
            Responses.refuse(responder, 405, Map.of(), "Method Not Allowed");
            return true;
        }
        if (request.body().length > BODY_BYTES_MAX) {
            Responses.refuse(responder, 413, Map.of(), "request body too large");
            return true;
        }
        return false;
    }

    private static void unreadable(HttpResponder responder) {
        Responses.refuse(responder, 400, Map.of(), "error unmarshalling request");
    }

    private static void answer(HttpResponder responder, byte[] message) {
        responder.respond(200, Map.of("Content-Type", "application/protobuf"), message);
    }
}
