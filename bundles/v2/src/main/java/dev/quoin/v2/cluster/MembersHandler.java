package dev.quoin.v2.cluster;

import com.google.gson.JsonParseException;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.ClusterRequests;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.api.server.V2Requests;
import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.json.JsonOutput;
import dev.quoin.gocompat.net.EtcdUrls;
import dev.quoin.rpc.etcdserverpb.Member;
import dev.quoin.rpc.etcdserverpb.MemberAddRequest;
import dev.quoin.rpc.etcdserverpb.MemberRemoveRequest;
import dev.quoin.rpc.etcdserverpb.MemberUpdateRequest;
import dev.quoin.v2.auth.AccessControl;
import dev.quoin.v2.http.Exchange;
import dev.quoin.v2.http.HttpError;
import dev.quoin.v2.http.JsonInput;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Serves one request to {@code /v2/members} or {@code /v2/machines}. Changes also pass the member's v3 authorization, without
 * credentials: as in etcd, they are refused while v3 authentication is on.
 */
public final class MembersHandler {

    public static final String PATH = "/v2/members";

    private final Exchange exchange;
    private final V2Requests member;
    private final ClusterRequests cluster;

    public MembersHandler(Exchange exchange, V2Requests member, ClusterRequests cluster) {
        this.exchange = exchange;
        this.member = member;
        this.cluster = cluster;
    }

    /** The client URLs of all members. */
    public void machines() {
        if (exchange.allows("GET", "HEAD")) {
            String urls = member.members().stream()
                    .flatMap(each -> each.getClientURLsList().stream())
                    .sorted()
                    .collect(Collectors.joining(", "));
            exchange.header("Content-Type", "text/plain; charset=utf-8");
            exchange.respond(200, urls.getBytes(StandardCharsets.UTF_8));
        }
    }

    public void handle(AccessControl access) {
        if (!exchange.allows("GET", "POST", "DELETE", "PUT")) {
            return;
        }
        exchange.after(access.readsOrIsRoot(exchange.request()), (allowed, failure) -> {
            if (failure != null || !allowed) {
                exchange.fail(failure == null ? HttpError.insufficientCredentials() : failure);
                return;
            }
            try {
                serve();
            } catch (HttpError | RuntimeException e) {
                exchange.fail(e);
            }
        });
    }

    private void serve() throws HttpError {
        exchange.clusterId(member.clusterId());
        String path = exchange.request().path();
        String rest = path.substring(Math.min(path.length(), PATH.length() + 1));
        String method = exchange.request().method();
        if (method.equals("GET")) {
            get(rest);
        } else if (method.equals("POST")) {
            add();
        } else if (rest.isEmpty()) {
            exchange.plainError(405, "Method Not Allowed");
        } else if (method.equals("DELETE")) {
            remove(id(rest));
        } else {
            update(id(rest));
        }
    }

    private void get(String rest) throws HttpError {
        JsonOutput json = new JsonOutput();
        if (rest.isEmpty()) {
            json.begin('{').name("members").begin('[');
            member.members().forEach(each -> write(json, each));
            json.end(']').end('}');
        } else if (rest.equals("leader")) {
            long leader = member.leader();
            write(
                    json,
                    member.members().stream()
                            .filter(each -> each.getID() == leader)
                            .findFirst()
                            .orElseThrow(() -> new HttpError(503, "During election")));
        } else {
            throw new HttpError(404, "Not found");
        }
        exchange.json().respond(200, json.newline().take());
    }

    private void add() throws HttpError {
        MemberAddRequest request =
                MemberAddRequest.newBuilder().addAllPeerURLs(peerUrls()).build();
        cluster.add(
                Caller.ANONYMOUS,
                request,
                reply(
                        0,
                        added -> exchange.json()
                                .respond(
                                        201,
                                        write(new JsonOutput(), added.getMember())
                                                .newline()
                                                .take())));
    }

    private void remove(long id) {
        MemberRemoveRequest request = MemberRemoveRequest.newBuilder().setID(id).build();
        cluster.remove(Caller.ANONYMOUS, request, reply(id, removed -> exchange.respond(204)));
    }

    private void update(long id) throws HttpError {
        MemberUpdateRequest request = MemberUpdateRequest.newBuilder()
                .setID(id)
                .addAllPeerURLs(peerUrls())
                .build();
        cluster.update(Caller.ANONYMOUS, request, reply(id, updated -> exchange.respond(204)));
    }

    private <T> Reply<T> reply(long id, Consumer<T> success) {
        return new Reply<>() {
            @Override
            public void done(T response) {
                success.accept(response);
            }

            @Override
            public void failed(MemberException failure) {
                exchange.fail(translate(failure, id));
            }
        };
    }

    private Exception translate(MemberException failure, long id) {
        String text = failure.text();
        if (text.equals(EtcdError.MEMBER_NOT_FOUND.text())) {
            return member.removed(id) && exchange.request().method().equals("DELETE")
                    ? new HttpError(410, "Member permanently removed: " + Long.toHexString(id))
                    : new HttpError(404, "No such member: " + Long.toHexString(id));
        }
        if (text.equals(EtcdError.MEMBER_EXISTS.text())) {
            return new HttpError(409, "membership: ID exists");
        }
        if (text.equals(EtcdError.PEER_URLS_EXIST.text())) {
            return new HttpError(409, "membership: peerURL exists");
        }
        return text.equals(EtcdError.MEMBER_URLS_INVALID.text()) ? new HttpError(400, text) : failure;
    }

    private static long id(String hex) throws HttpError {
        try {
            return Long.parseUnsignedLong(hex, 16);
        } catch (NumberFormatException e) {
            throw new HttpError(404, "No such member: " + hex);
        }
    }

    private List<String> peerUrls() throws HttpError {
        String type = exchange.request().header("content-type");
        if (type.contains(";")) {
            type = type.substring(0, type.indexOf(';')).strip().toLowerCase(Locale.ROOT);
        }
        if (!type.equals("application/json")) {
            throw new HttpError(415, "Bad Content-Type " + type + ", accept application/json");
        }
        List<String> given;
        try {
            given = exchange.jsonBody(new JsonInput.Fields(List.of(), List.of("peerURLs"), Map.of()))
                    .texts("peerURLs");
        } catch (JsonParseException e) {
            throw new HttpError(400, String.valueOf(e.getMessage()));
        }
        if (given == null || given.isEmpty()) {
            throw new HttpError(400, "no valid URLs given");
        }
        List<String> urls = given.stream().map(String::strip).toList();
        for (String url : urls) {
            check(url);
        }
        return urls.stream().sorted().toList();
    }

    private static void check(String url) throws HttpError {
        try {
            EtcdUrls.one(url);
        } catch (FlagValueException e) {
            throw new HttpError(400, String.valueOf(e.getMessage()));
        }
    }

    private static JsonOutput write(JsonOutput json, Member member) {
        return json.begin('{')
                .field("id", Long.toHexString(member.getID()))
                .field("name", member.getName())
                .field("peerURLs", member.getPeerURLsList())
                .field("clientURLs", member.getClientURLsList())
                .end('}');
    }
}
