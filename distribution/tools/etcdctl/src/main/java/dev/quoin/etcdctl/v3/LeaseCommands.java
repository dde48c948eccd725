package dev.quoin.etcdctl.v3;

import com.google.protobuf.ByteString;
import dev.quoin.client.Lease;
import dev.quoin.etcdctl.cli.Command;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.GoText;
import dev.quoin.etcdctl.cli.Option;
import dev.quoin.etcdctl.cli.Utf8;
import dev.quoin.etcdctl.output.Json;
import dev.quoin.etcdctl.output.Printer;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantResponse;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import dev.quoin.rpc.etcdserverpb.LeaseLeasesRequest;
import dev.quoin.rpc.etcdserverpb.LeaseLeasesResponse;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeResponse;
import dev.quoin.rpc.etcdserverpb.LeaseStatus;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveResponse;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@code lease}. Go's client flattens the header into these responses, and prints only the header as protobuf. */
final class LeaseCommands {
    private LeaseCommands() {}

    static List<Command<Session>> all() {
        return List.of(
                new Command<>("lease grant", "TTL", "Create a lease of TTL seconds.", LeaseCommands::grant),
                new Command<>("lease revoke", "ID", "Revoke a lease and delete its keys.", LeaseCommands::revoke),
                new Command<>(
                        "lease timetolive",
                        "ID",
                        "Print a lease's remaining time.",
                        LeaseCommands::timeToLive,
                        Option.flag("keys", "Also list the keys attached to the lease.")),
                new Command<>("lease list", "[...]", "List the leases.", LeaseCommands::list),
                new Command<>(
                        "lease keep-alive",
                        "ID",
                        "Renew a lease until interrupted.",
                        LeaseCommands::keepAlive,
                        Option.flag("once", "Renew the lease once and exit.")));
    }

    private static void grant(Session session) {
        long ttl = KvCommands.number(session.arguments.get(0), 10, Exit.BAD_ARGUMENTS, "TTL");
        LeaseGrantResponse lease = failing(
                Exit.ERROR,
                "failed to grant lease (%s)",
                () -> session.call(
                        LeaseGrpc.getLeaseGrantMethod(),
                        LeaseGrantRequest.newBuilder().setTTL(ttl).build()));
        result(session, lease.getHeader(), "ID", lease.getID(), "TTL", lease.getTTL(), "Error", lease.getError())
                .simple("lease " + Printer.lease(lease.getID()) + " granted with TTL(" + lease.getTTL() + "s)")
                .fields(() -> fields(session, lease.getHeader(), lease.getID(), lease.getTTL()))
                .print();
    }

    private static void revoke(Session session) {
        long id = id(session);
        LeaseRevokeResponse response = failing(
                Exit.ERROR,
                "failed to revoke lease (%s)",
                () -> session.call(
                        LeaseGrpc.getLeaseRevokeMethod(),
                        LeaseRevokeRequest.newBuilder().setID(id).build()));
        session.printer
                .result(response)
                .simple("lease " + Printer.lease(id) + " revoked")
                .fields(() -> session.printer.headerFields(response.getHeader()))
                .print();
    }

    private static void timeToLive(Session session) {
        boolean withKeys = session.arguments.on("keys");
        LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder()
                .setID(id(session))
                .setKeys(withKeys)
                .build();
        LeaseTimeToLiveResponse lease = failing(
                Exit.BAD_CONNECTION,
                "%s",
                () -> session.callLongRunning(LeaseGrpc.getLeaseTimeToLiveMethod(), request));
        List<ByteString> keys = lease.getKeysList();
        String state = lease.getGrantedTTL() == 0 && lease.getTTL() == -1
                ? "already expired"
                : "granted with TTL(" + lease.getGrantedTTL() + "s), remaining(" + lease.getTTL() + "s)"
                        + (withKeys
                                ? ", attached keys("
                                        + GoText.list(
                                                keys.stream().map(Utf8::text).toList()) + ")"
                                : "");
        result(
                        session,
                        lease.getHeader(),
                        "id",
                        lease.getID(),
                        "ttl",
                        lease.getTTL(),
                        "granted-ttl",
                        lease.getGrantedTTL(),
                        "keys",
                        keys.isEmpty() ? null : keys)
                .simple("lease " + Printer.lease(lease.getID()) + " " + state)
                .fields(() -> {
                    fields(session, lease.getHeader(), lease.getID(), lease.getTTL());
                    session.printer.field("GrantedTTL", lease.getGrantedTTL());
                    keys.forEach(key -> session.printer.quotedField("Key", key));
                })
                .print();
    }

    private static void list(Session session) {
        LeaseLeasesResponse response = failing(
                Exit.BAD_CONNECTION,
                "%s",
                () -> session.callLongRunning(
                        LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance()));
        List<Long> ids =
                response.getLeasesList().stream().map(LeaseStatus::getID).toList();
        result(
                        session,
                        response.getHeader(),
                        "leases",
                        ids.stream().map(id -> Map.of("id", id)).toList())
                .simple(() -> {
                    session.println("found " + ids.size() + " leases");
                    ids.forEach(id -> session.println(Printer.lease(id)));
                })
                .fields(() -> {
                    session.printer.headerFields(response.getHeader());
                    ids.forEach(id -> session.printer.leaseField("ID", id));
                })
                .print();
    }

    private static void keepAlive(Session session) {
        long id = id(session);
        boolean once = session.arguments.on("once");
        CompletableFuture<Boolean> printed = new CompletableFuture<>();
        try (Lease lease = session.streamingClient().keepAlive(id, renewal -> {
            try {
                if (renewal.getTTL() > 0 && !printed.isDone()) {
                    print(session, renewal);
                    if (once) {
                        printed.complete(true);
                    }
                }
            } catch (Exit e) {
                printed.completeExceptionally(e);
            }
        })) {
            session.await(CompletableFuture.anyOf(printed, lease.done().handle((nothing, failure) -> {
                if (failure == null) {
                    return true;
                }
                boolean gone = Status.fromThrowable(failure).getCode() == Status.Code.NOT_FOUND;
                if (once && gone) {
                    throw Exit.error(Exit.BAD_CONNECTION, "etcdserver: requested lease not found");
                }
                if (!gone) {
                    Exit exit = session.failure(failure);
                    if (once || exit.code() == Exit.BAD_CONNECTION) {
                        throw exit.reworded(Exit.BAD_CONNECTION, exit.reason());
                    }
                    session.terminal.warn("Warning: the lease is no longer renewed: " + exit.explanation());
                }
                return true;
            })));
        }
        if (!once && session.printer.is("simple")) {
            session.println("lease " + Printer.lease(id) + " expired or revoked.");
        }
    }

    private static void print(Session session, LeaseKeepAliveResponse renewal) {
        result(session, renewal.getHeader(), "ID", renewal.getID(), "TTL", renewal.getTTL())
                .simple("lease " + Printer.lease(renewal.getID()) + " keepalived with TTL(" + renewal.getTTL() + ")")
                .fields(() -> fields(session, renewal.getHeader(), renewal.getID(), renewal.getTTL()))
                .print();
    }

    private static Printer.Result result(Session session, ResponseHeader header, @Nullable Object... namesAndValues) {
        return session.printer.result(header).json(() -> {
            Map<String, @Nullable Object> json = Json.of(header, session.level);
            json.putAll(Json.object(namesAndValues));
            return json;
        });
    }

    private static void fields(Session session, ResponseHeader header, long id, long ttl) {
        session.printer.headerFields(header);
        session.printer.leaseField("ID", id);
        session.printer.field("TTL", ttl);
    }

    private static long id(Session session) {
        return KvCommands.number(session.arguments.get(0), 16, Exit.BAD_ARGUMENTS, "lease ID arg");
    }

    private static <R> R failing(int code, String template, Supplier<R> call) {
        try {
            return call.get();
        } catch (Exit e) {
            throw e.code() == Exit.ERROR ? e.reworded(code, template.replace("%s", e.reason())) : e;
        }
    }
}
