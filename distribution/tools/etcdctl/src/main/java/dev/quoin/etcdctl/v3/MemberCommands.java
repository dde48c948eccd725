package dev.quoin.etcdctl.v3;

import com.google.common.primitives.UnsignedLong;
import com.google.protobuf.Message;
import dev.quoin.etcdctl.cli.Command;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.GoText;
import dev.quoin.etcdctl.cli.Option;
import dev.quoin.etcdctl.output.Json;
import dev.quoin.etcdctl.output.Printer;
import dev.quoin.rpc.etcdserverpb.Member;
import dev.quoin.rpc.etcdserverpb.MemberAddRequest;
import dev.quoin.rpc.etcdserverpb.MemberAddResponse;
import dev.quoin.rpc.etcdserverpb.MemberListRequest;
import dev.quoin.rpc.etcdserverpb.MemberListResponse;
import dev.quoin.rpc.etcdserverpb.MemberPromoteRequest;
import dev.quoin.rpc.etcdserverpb.MemberPromoteResponse;
import dev.quoin.rpc.etcdserverpb.MemberRemoveRequest;
import dev.quoin.rpc.etcdserverpb.MemberRemoveResponse;
import dev.quoin.rpc.etcdserverpb.MemberUpdateRequest;
import dev.quoin.rpc.etcdserverpb.MemberUpdateResponse;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** {@code member}. */
final class MemberCommands {
    private MemberCommands() {}

    static List<Command<Session>> all() {
        Option peerUrls = Option.value("peer-urls", "", "The member's peer URLs, separated by commas.");
        return List.of(
                new Command<>(
                        "member list", "[...]", "List the members.", MemberCommands::list, KvCommands.CONSISTENCY),
                new Command<>(
                        "member add",
                        "NAME",
                        "Add a member, and print the settings to start it with.",
                        MemberCommands::add,
                        peerUrls,
                        Option.flag("learner", "Add the member as a learner, which does not vote.")),
                new Command<>("member remove", "ID", "Remove a member.", session -> {
                    MemberRemoveResponse response = session.call(
                            ClusterGrpc.getMemberRemoveMethod(),
                            MemberRemoveRequest.newBuilder().setID(id(session)).build());
                    changed(session, response, id(session), "removed from", response.getHeader());
                }),
                new Command<>("member update", "ID", "Change a member's peer URLs.", MemberCommands::update, peerUrls),
                new Command<>("member promote", "ID", "Make a learner a voting member.", session -> {
                    MemberPromoteResponse response = session.call(
                            ClusterGrpc.getMemberPromoteMethod(),
                            MemberPromoteRequest.newBuilder().setID(id(session)).build());
                    changed(session, response, id(session), "promoted in", response.getHeader());
                }));
    }

    private static void update(Session session) {
        MemberUpdateResponse response = session.call(
                ClusterGrpc.getMemberUpdateMethod(),
                MemberUpdateRequest.newBuilder()
                        .setID(id(session))
                        .addAllPeerURLs(peerUrls(session))
                        .build());
        changed(session, response, id(session), "updated in", response.getHeader());
    }

    private static void add(Session session) {
        String name = session.arguments.get(0);
        MemberAddResponse response = session.call(
                ClusterGrpc.getMemberAddMethod(),
                MemberAddRequest.newBuilder()
                        .addAllPeerURLs(peerUrls(session))
                        .setIsLearner(session.arguments.on("learner"))
                        .build());
        long id = response.getMember().getID();
        boolean asLearner = session.level >= 6 && response.getMember().getIsLearner();
        changed(session, response, id, asLearner ? "added as learner to" : "added to", response.getHeader());
        if (session.printer.is("simple")) {
            String cluster = response.getMembersList().stream()
                    .flatMap(member -> member.getPeerURLsList().stream()
                            .map(url -> (member.getID() == id ? name : member.getName()) + "=" + url))
                    .collect(Collectors.joining(","));
            session.println("\nETCD_NAME=" + GoText.quote(name));
            session.println("ETCD_INITIAL_CLUSTER=" + GoText.quote(cluster));
            session.println("ETCD_INITIAL_ADVERTISE_PEER_URLS=" + GoText.quote(session.arguments.text("peer-urls")));
            session.println("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
        }
    }

    private static void changed(Session session, Message response, long id, String what, ResponseHeader header) {
        result(session, response, session.level >= 7)
                .simple("Member %16x %s cluster %16x".formatted(id, what, header.getClusterId()))
                .print();
    }

    private static void list(Session session) {
        MemberListResponse response = session.call(
                ClusterGrpc.getMemberListMethod(),
                MemberListRequest.newBuilder()
                        .setLinearizable(session.level >= 5 && !KvCommands.serializable(session.arguments))
                        .build());
        int columns = session.level < 4 ? 5 : 6;
        List<List<String>> rows = response.getMembersList().stream()
                .map(member -> List.of(
                                Long.toHexString(member.getID()),
                                member.getName().isEmpty() ? "unstarted" : "started",
                                member.getName(),
                                String.join(",", member.getPeerURLsList()),
                                String.join(",", member.getClientURLsList()),
                                Boolean.toString(member.getIsLearner()))
                        .subList(0, columns))
                .toList();
        Printer printer = session.printer;
        result(session, response, session.level >= 5)
                .table(
                        List.of("ID", "Status", "Name", "Peer Addrs", "Client Addrs", "Is Learner")
                                .subList(0, columns),
                        rows)
                .fields(() -> {
                    printer.headerFields(response.getHeader());
                    for (Member member : response.getMembersList()) {
                        printer.idField("ID", member.getID());
                        printer.quotedField("Name", member.getNameBytes());
                        member.getPeerURLsList().forEach(url -> printer.field("PeerURL", GoText.quote(url)));
                        member.getClientURLsList().forEach(url -> printer.field("ClientURL", GoText.quote(url)));
                        if (session.level >= 4) {
                            printer.field("IsLearner", member.getIsLearner());
                        }
                        session.println("");
                    }
                })
                .print();
    }

    private static Printer.Result result(Session session, Message response, boolean hexIds) {
        Printer.Result result = session.printer.result(response);
        if (!hexIds || !session.printer.hex()) {
            return result;
        }
        return result.json(() -> withHexIds("", Json.of(response, session.level), session.level));
    }

    private static @Nullable Object withHexIds(String name, @Nullable Object value, int level) {
        if (value instanceof UnsignedLong id && name.matches("ID|cluster_id|member_id")) {
            return id.toString(16);
        }
        if (value instanceof List<?> list) {
            return list.stream().map(element -> withHexIds("", element, level)).toList();
        }
        if (!(value instanceof Map<?, ?> map)) {
            return value;
        }
        Map<String, @Nullable Object> converted = new LinkedHashMap<>();
        map.forEach((key, element) -> converted.put(
                level == 5 && key.equals("clientURLs") ? "clientURLS" : key.toString(),
                withHexIds(key.toString(), element, level)));
        return converted;
    }

    private static List<String> peerUrls(Session session) {
        if (session.arguments.text("peer-urls").isEmpty()) {
            throw Exit.badArguments("member peer urls not provided");
        }
        return List.of(session.arguments.text("peer-urls").split(",", -1));
    }

    static long id(Session session) {
        try {
            return Long.parseUnsignedLong(session.arguments.get(0), 16);
        } catch (NumberFormatException e) {
            throw Exit.badArguments(
                    "bad member ID arg " + GoText.quote(session.arguments.get(0)) + ", expecting ID in Hex");
        }
    }
}
