package dev.quoin.console;

import dev.quoin.api.endpoint.ClientTls;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.operations.Operations;
import dev.quoin.api.providers.Providers;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.etcdserverpb.MemberListRequest;
import dev.quoin.rpc.etcdserverpb.MemberListResponse;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Checks, authorizes and routes the requests under {@code /console/}. They arrive on event loops. */
final class Console implements AutoCloseable {

    static final String PATH = "/console/";

    private static final int THREADS = 4;
    private static final int WAITING_MAX = 256;
    private static final Pattern FILE = Pattern.compile("(?:[a-z]+/)?[A-Za-z0-9]+(?:\\.[a-z]+)?\\.(html|js|css|svg)");
    private static final Map<String, String> TYPES =
            Map.of("html", "text/html", "js", "text/javascript", "css", "text/css", "svg", "image/svg+xml");
    private static final Set<String> ACTIONS = Set.of("api/backend", "api/defragment", "api/kubernetes", "api/leader");

    private final MemberCalls calls;
    private final MemberProbe probe;
    private final LeaderTransfer transfer;
    private final History history;
    private final Supplier<@Nullable Providers> providers;
    private final KubernetesValues kubernetes = new KubernetesValues();
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS, THREADS, 30, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_MAX), task -> {
                Thread thread = new Thread(task, "console");
                thread.setDaemon(true);
                return thread;
            });

    Console(Supplier<@Nullable ClientTls> tls, History history, Supplier<@Nullable Providers> providers) {
        this.calls = new MemberCalls(tls);
        this.probe = new MemberProbe(calls);
        this.transfer = new LeaderTransfer(calls);
        this.history = history;
        this.providers = providers;
        threads.allowCoreThreadTimeOut(true);
    }

    void handle(
            HttpRequest request, HttpResponder responder, @Nullable Member member, @Nullable Operations operations) {
        if (!request.path().startsWith(PATH)) {
            responder.respond(301, Map.of("Location", "console/"), new byte[0]);
            return;
        }
        String name = request.path().substring(PATH.length());
        String method = ACTIONS.contains(name) ? "POST" : "GET";
        if (!isSameOrigin(request, responder.secure(), name.isEmpty())) {
            Response.error(403, "the console accepts no requests from another origin")
                    .send(responder);
        } else if (!request.method().equals(method)) {
            Response.error(405, "use " + method).send(responder);
        } else if (!name.startsWith("api/")) {
            later(responder, () -> file(name.isEmpty() ? "index.html" : name));
        } else if (member == null) {
            Response.error(503, EtcdError.STOPPED.text()).send(responder);
        } else {
            call(name, request, responder, member, operations);
        }
    }

    /** A link from another site may open the page; nothing else may come from there. */
    private static boolean isSameOrigin(HttpRequest request, boolean secure, boolean page) {
        String origin = request.header("origin");
        String host = request.header("host");
        // A proxy in front may have ended TLS.
        if (!origin.isEmpty() && !origin.equals("https://" + host) && (secure || !origin.equals("http://" + host))) {
            return false;
        }
        return request.header("sec-fetch-site").matches("|same-origin|none")
                || (page && request.header("sec-fetch-dest").equals("document"));
    }

    private void call(
            String name, HttpRequest request, HttpResponder responder, Member member, @Nullable Operations operations) {
        Caller caller = new Caller(request.header("authorization").replaceFirst("^Bearer +", ""), request.commonName());
        Consumer<Function<String, Response>> asRoot = work -> member.auth()
                .requireRoot(caller, PATH + name, reply(responder, user -> later(responder, () -> work.apply(user))));
        // Any user may list the members.
        Consumer<Consumer<MemberListResponse>> asUser =
                next -> member.cluster().list(caller, MemberListRequest.getDefaultInstance(), reply(responder, next));
        Consumer<Consumer<StatusResponse>> withStatus =
                next -> member.maintenance().status(caller, StatusRequest.getDefaultInstance(), reply(responder, next));
        switch (name) {
            case "api/session" -> session(member, caller, responder);
            case "api/members" -> asUser.accept(list -> later(responder, () -> probe.members(list)));
            case "api/status" ->
                asUser.accept(list -> withStatus.accept(status -> status(status).send(responder)));
            case "api/history" -> asUser.accept(list -> later(responder, () -> Response.json(200, history.points())));
            case "api/leader" ->
                member.auth().requireRoot(caller, PATH + name, reply(responder, user -> {
                    var move = new LeaderTransfer.Request(
                            caller, responder.secure(), !user.isEmpty(), request.parameter("id"));
                    asUser.accept(list -> withStatus.accept(
                            status -> later(responder, () -> transfer.forward(move, status.getLeader(), list))));
                }));
            case "api/kubernetes" ->
                asUser.accept(list ->
                        later(responder, () -> kubernetes.decode(request.body(), responder.memory()::tryExtend)));
            case "api/parts" -> asRoot.accept(user -> Bundles.state(operations, providers.get(), user));
            case "api/backend" ->
                asRoot.accept(user -> Bundles.switchBackend(operations, user, request.parameter("name")));
            case "api/defragment" -> asRoot.accept(user -> Bundles.defragment(operations));
            default -> Response.error(404, "not found").send(responder);
        }
    }

    /** The gateway has this too, but not while {@code v3} is stopped. */
    private static Response status(StatusResponse status) {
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

    /** Tells the page which controls to offer. Each call is still authorized by itself. */
    private static void session(Member member, Caller caller, HttpResponder responder) {
        member.auth().requireRoot(caller, PATH + "api/session", new Reply<>() {
            @Override
            public void done(String user) {
                Response.json(200, Map.<String, Object>of("auth", !user.isEmpty(), "root", true, "user", user))
                        .send(responder);
            }

            @Override
            public void failed(MemberException refusal) {
                Response response = refusal.code() == EtcdError.Code.PERMISSION_DENIED
                        ? Response.json(
                                200, Map.<String, Object>of("auth", true, "root", false, "user", member.user(caller)))
                        : Response.error(refusal);
                response.send(responder);
            }
        });
    }

    private static <T> Reply<T> reply(HttpResponder responder, Consumer<T> next) {
        Charge memory = responder.memory();
        memory.retain();
        return new Reply<>() {
            @Override
            public void done(T response) {
                try {
                    next.accept(response);
                } finally {
                    memory.release();
                }
            }

            @Override
            public void failed(MemberException refusal) {
                memory.release();
                Response.error(refusal).send(responder);
            }
        };
    }

    private void later(HttpResponder responder, Callable<Response> work) {
        Charge memory = responder.memory();
        memory.retain();
        try {
            threads.execute(() -> {
                Response response;
                try {
                    response = work.call();
                } catch (Exception e) {
                    response = Response.error(500, "the console failed: " + e);
                }
                memory.release();
                response.send(responder);
            });
        } catch (RejectedExecutionException e) {
            memory.release();
            Response.error(503, "the console is busy or stopping; try again").send(responder);
        }
    }

    private static Response file(String name) throws IOException {
        Matcher parts = FILE.matcher(name);
        try (InputStream file = parts.matches() ? Console.class.getResourceAsStream("/web/" + name) : null) {
            return file == null
                    ? Response.error(404, "not found")
                    : new Response(200, TYPES.get(parts.group(1)) + "; charset=utf-8", file.readAllBytes());
        }
    }

    /** Requests that were accepted are still answered. */
    @Override
    public void close() {
        threads.shutdown();
        calls.close();
    }
}
