package dev.quoin.etcdctl.v3;

import com.google.protobuf.ByteString;
import dev.quoin.client.Keys;
import dev.quoin.client.Lease;
import dev.quoin.client.Ownership;
import dev.quoin.etcdctl.cli.Command;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.Option;
import dev.quoin.etcdctl.cli.Utf8;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** {@code lock} and {@code elect}. Both hold their key until SIGINT or SIGTERM, and release it then. */
final class ConcurrencyCommands {
    private static final Duration ELECTION_TTL = Duration.ofSeconds(60);

    private ConcurrencyCommands() {}

    static List<Command<Session>> all() {
        return List.of(
                new Command<>(
                        "lock",
                        "NAME [PROGRAM...]",
                        "Acquire a lock, and hold it until interrupted or while a program runs.",
                        ConcurrencyCommands::lock,
                        Option.value(
                                "ttl",
                                "10",
                                "Seconds after which the lock is released if this process stops renewing it.")),
                new Command<>(
                        "elect",
                        "NAME [PROPOSAL]",
                        "Campaign in an election, or observe it.",
                        ConcurrencyCommands::elect,
                        Option.flag("listen,l", "Print each leader instead of campaigning.")));
    }

    private static void lock(Session session) {
        long ttl = session.arguments.number("ttl");
        List<String> program = session.arguments.positional().subList(1, session.arguments.count());
        own(
                session,
                ttl > 0 ? Duration.ofSeconds(ttl) : ELECTION_TTL,
                lease -> session.client().lock(session.arguments.get(0), lease),
                program);
    }

    private static void elect(Session session) {
        String name = session.arguments.get(0);
        boolean listens = session.arguments.on("listen");
        if (listens != (session.arguments.count() == 1)) {
            throw Exit.error(
                    Exit.BAD_ARGUMENTS,
                    listens ? "proposal given but -l is set" : "no proposal argument but -l not set");
        }
        if (!listens) {
            ByteString proposal = Utf8.bytes(session.arguments.get(1));
            own(session, ELECTION_TTL, lease -> session.client().election(name).campaign(lease, proposal), List.of());
            return;
        }
        ResponseHeader header = session.call(
                        KVGrpc.getRangeMethod(),
                        Keys.rangeOfPrefix(Utf8.bytes(name + "/"))
                                .setCountOnly(true)
                                .build())
                .getHeader();
        session.await(CompletableFuture.anyOf(
                session.terminal.trapSignals(), session.client().election(name).observe(leader -> {
                    long revision = Math.max(header.getRevision(), leader.getModRevision());
                    session.kvOutput.print(
                            RangeResponse.newBuilder()
                                    .setHeader(header.toBuilder().setRevision(revision))
                                    .addKvs(leader)
                                    .build(),
                            false);
                })));
    }

    private static void own(
            Session session,
            Duration ttl,
            Function<Lease, CompletableFuture<Ownership>> acquire,
            List<String> program) {
        Lease lease = session.await(session.client().lease(ttl));
        CompletableFuture<Boolean> interrupted = session.terminal.trapSignals();
        LockGuard guard = null;
        try {
            CompletableFuture<Ownership> acquired = acquire.apply(lease);
            if (!(session.await(CompletableFuture.anyOf(acquired, interrupted)) instanceof Ownership owner)) {
                throw Exit.error(Exit.ERROR, "context canceled");
            }
            RangeResponse held = session.call(
                    KVGrpc.getRangeMethod(),
                    RangeRequest.newBuilder().setKey(owner.key()).build());
            if (held.getKvsCount() == 0) {
                throw Exit.error(Exit.ERROR, "lock lost on init");
            }
            guard = LockGuard.start(owner, ttl);
            if (program.isEmpty()) {
                session.kvOutput.print(held, false);
                guard.holdUntil(interrupted);
                return;
            }
            String revision = Long.toString(held.getHeader().getRevision());
            int code = guard.run(
                    session.terminal,
                    program,
                    Map.of("ETCD_LOCK_KEY", Utf8.text(owner.key()), "ETCD_LOCK_REV", revision));
            if (code != 0) {
                throw Exit.error(session.level >= 5 ? code : Exit.ERROR, "exit status " + code);
            }
        } finally {
            if (guard != null && guard.isCutOff()) {
                lease.close();
            } else {
                // If this fails, the lease expires by itself.
                lease.revoke().handle((response, failure) -> true).join();
            }
        }
    }
}
