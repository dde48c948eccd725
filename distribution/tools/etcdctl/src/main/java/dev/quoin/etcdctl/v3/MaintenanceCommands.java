package dev.quoin.etcdctl.v3;

import dev.quoin.client.Client;
import dev.quoin.etcdctl.cli.Command;
import dev.quoin.etcdctl.cli.Etcdutl;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.GoText;
import dev.quoin.etcdctl.cli.Option;
import dev.quoin.etcdctl.output.Printer;
import dev.quoin.gocompat.flags.GoDuration;
import dev.quoin.rpc.etcdserverpb.AlarmMember;
import dev.quoin.rpc.etcdserverpb.AlarmRequest;
import dev.quoin.rpc.etcdserverpb.AlarmResponse;
import dev.quoin.rpc.etcdserverpb.DefragmentRequest;
import dev.quoin.rpc.etcdserverpb.DefragmentResponse;
import dev.quoin.rpc.etcdserverpb.DowngradeRequest;
import dev.quoin.rpc.etcdserverpb.DowngradeResponse;
import dev.quoin.rpc.etcdserverpb.MoveLeaderRequest;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** {@code alarm}, {@code defrag}, {@code move-leader} and {@code downgrade}. */
final class MaintenanceCommands {
    private static final Option DATA_DIR = Option.value(
            "data-dir", "", "Defragment this data directory of a stopped member instead of the endpoints.");

    private MaintenanceCommands() {}

    static List<Command<Session>> all() {
        return List.of(
                new Command<>("alarm list", "", "List the raised alarms.", session -> print(session, alarms(session))),
                new Command<>("alarm disarm", "", "Clear all alarms.", MaintenanceCommands::disarm),
                new Command<>(
                        "defrag",
                        "[...]",
                        "Defragment each endpoint's database, returning unused space to the file system.",
                        MaintenanceCommands::defragment,
                        EndpointCommands.CLUSTER,
                        DATA_DIR),
                new Command<>("move-leader", "ID", "Transfer leadership to a member.", MaintenanceCommands::moveLeader),
                new Command<>(
                        "downgrade validate",
                        "VERSION",
                        "Check that the cluster can be downgraded.",
                        session -> downgrade(session, "validate")),
                new Command<>(
                        "downgrade enable", "VERSION", "Start a downgrade.", session -> downgrade(session, "enable")),
                new Command<>(
                        "downgrade cancel", "[...]", "Cancel the downgrade.", session -> downgrade(session, "cancel")));
    }

    private static AlarmResponse alarms(Session session) {
        return session.call(MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance());
    }

    private static void disarm(Session session) {
        AlarmResponse.Builder cleared = AlarmResponse.newBuilder();
        for (AlarmMember alarm : alarms(session).getAlarmsList()) {
            AlarmRequest request = AlarmRequest.newBuilder()
                    .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                    .setMemberID(alarm.getMemberID())
                    .setAlarm(alarm.getAlarm())
                    .build();
            cleared.addAllAlarms(
                    session.call(MaintenanceGrpc.getAlarmMethod(), request).getAlarmsList());
        }
        print(session, cleared.build());
    }

    private static void print(Session session, AlarmResponse response) {
        Printer printer = session.printer;
        printer.result(response)
                .simple(() -> response.getAlarmsList()
                        .forEach(alarm -> session.println("memberID:" + Long.toUnsignedString(alarm.getMemberID())
                                + " alarm:" + alarm.getAlarm() + (session.level >= 7 ? "" : " "))))
                .fields(() -> {
                    printer.headerFields(response.getHeader());
                    for (AlarmMember alarm : response.getAlarmsList()) {
                        printer.idField("MemberID", alarm.getMemberID());
                        printer.field("AlarmType", alarm.getAlarm());
                        session.println("");
                    }
                })
                .print();
    }

    private static void defragment(Session session) {
        if (session.arguments.has("data-dir")) {
            Etcdutl.run(session.terminal, List.of("defrag"), session.arguments, List.of(DATA_DIR));
            return;
        }
        List<String> endpoints = session.clusterEndpoints();
        boolean failed = false;
        for (int i = 0; i < endpoints.size(); i++) {
            String member = "etcd member[" + endpoints.get(i) + "]";
            long start = System.nanoTime();
            CompletableFuture<DefragmentResponse> call = session.start(
                    session.connect(endpoints.subList(i, i + 1), ""),
                    MaintenanceGrpc.getDefragmentMethod(),
                    DefragmentRequest.getDefaultInstance());
            while (!call.isDone()) {
                long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
                session.terminal.progress(
                        "defragmenting " + endpoints.get(i) + ", " + seconds + " s", i, endpoints.size());
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
            }
            String took =
                    session.level >= 6 ? ". took " + GoDuration.text(Duration.ofNanos(System.nanoTime() - start)) : "";
            try {
                session.await(call);
                session.println("Finished defragmenting " + member + took);
                session.terminal.flush();
            } catch (Exit e) {
                if (e.code() == Exit.BAD_CONNECTION) {
                    throw e;
                }
                session.terminal.report(e.asPlain("Failed to defragment " + member + (took.isEmpty() ? "" : took + ".")
                        + " (" + e.reason() + ")"));
                failed = true;
            }
        }
        if (failed) {
            throw Exit.plain(Exit.ERROR, "");
        }
    }

    private static void moveLeader(Session session) {
        long target = MemberCommands.id(session);
        for (String endpoint : session.endpoints()) {
            Client client = session.connect(List.of(endpoint), "");
            StatusResponse status = session.await(
                    session.start(client, MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()));
            if (status.getLeader() == status.getHeader().getMemberId()) {
                MoveLeaderRequest request =
                        MoveLeaderRequest.newBuilder().setTargetID(target).build();
                session.printer
                        .result(session.await(session.start(client, MaintenanceGrpc.getMoveLeaderMethod(), request)))
                        .simple("Leadership transferred from %x to %x".formatted(status.getLeader(), target))
                        .print();
                return;
            }
        }
        throw Exit.badArguments("no leader endpoint given at " + GoText.list(session.endpoints()))
                .withHint("add the leader to --endpoints; etcdctl endpoint status --cluster shows it");
    }

    private static void downgrade(Session session, String action) {
        DowngradeResponse response = session.call(
                MaintenanceGrpc.getDowngradeMethod(),
                DowngradeRequest.newBuilder()
                        .setAction(DowngradeRequest.DowngradeAction.valueOf(action.toUpperCase(Locale.ROOT)))
                        .setVersion(action.equals("cancel") ? "" : session.arguments.get(0))
                        .build());
        session.printer
                .result(response)
                .simple("Downgrade " + action + " success, cluster version " + response.getVersion())
                .print();
    }
}
