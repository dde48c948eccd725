package dev.quoin.console;

import dev.quoin.api.endpoint.ClientTls;
import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.login.Logins;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.operations.Operations;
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
    private static final Set<String> ACTIONS =
            Set.of("api/backend", "api/defragment", "api/kubernetes", "api/leader", "api/logout");
    private static final Response LOGGED_OUT = Response.json(200, Map.of());

    private final MemberCalls calls;
    private final MemberProbe probe;
    private final LeaderTransfer transfer;
    private final History history;
    private final KubernetesValues kubernetes = new KubernetesValues();
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS, THREADS, 30, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_MAX), task -> {
                Thread thread = new Thread(task, "console");
                thread.setDaemon(true);
                return thread;
            });

    Console(Supplier<@Nullable ClientTls> tls, History history) {
        this.calls = new MemberCalls(tls);
        this.probe = new MemberProbe(calls);
        this.transfer = new LeaderTransfer(calls);
        this.history = history;
        threads.allowCoreThreadTimeOut(true);
    }

    /** @param services null while the bundle {@code server} does not run */
    void handle(HttpRequest request, HttpResponder responder, @Nullable Services services) {
        if (!request.path().startsWith(PATH)) {
            responder.respond(301, Map.of("Location", "console/"), new byte[0]);
            return;
        }
        String name = request.path().substring(PATH.length());
        String method = ACTIONS.contains(name) ? "POST" : "GET";
        if (!isSameOrigin(request, responder.secure(), name)) {
            Response.error(403, "the console accepts no requests from another origin")
                    .send(responder);
        } else if (!request.method().equals(method) && !name.startsWith(V2Relay.ROUTE)) {
            Response.error(405, "use " + method).send(responder);
        } else if (!name.startsWith("api/")) {
            later(responder, () -> file(name.isEmpty() ? "index.html" : name));
        } else if (services == null) {
            Response.error(503, EtcdError.STOPPED.text()).send(responder);
        } else {
            call(name, request, responder, services);
        }
    }

    /**
     * A link from another site may open the page; nothing else may come from there, whatever {@code --cors} allows. {@code Host} is the
     * last resort, because a reverse proxy may have replaced it.
     */
    private static boolean isSameOrigin(HttpRequest request, boolean secure, String name) {
        String site = request.header("sec-fetch-site");
        if (!site.isEmpty()) {
            return site.matches("same-origin|none")
                    || (name.isEmpty() && request.header("sec-fetch-dest").equals("document"));
        }
        String origin = request.header("origin");
        String host = request.header("host");
        // No page of another origin can send this header, and the files are the same for everybody.
        return !request.header("quoin-same-origin").isEmpty()
                || !name.startsWith("api/")
                || origin.isEmpty()
                || origin.equals("https://" + host)
                || (!secure && origin.equals("http://" + host));
    }

    private void call(String name, HttpRequest request, HttpResponder responder, Services services) {
        Member member = services.member();
        Logins logins = services.logins();
        Operations operations = services.operations();
        Caller caller = new Caller(request.header("authorization").replaceFirst("^Bearer +", ""), request.commonName());
        Consumer<Consumer<Logins.Description>> withLogin = next -> logins.describe(caller, reply(responder, next));
        Consumer<Consumer<String>> ifRoot = next -> requireRoot(services, caller, request, responder, next);
        Consumer<Function<String, Response>> asRoot =
                work -> ifRoot.accept(user -> later(responder, () -> work.apply(user)));
        // Any user may list the members and read the status. A learner gives only the status.
        Consumer<Consumer<MemberListResponse>> withMembers =
                next -> member.cluster().list(caller, MemberListRequest.getDefaultInstance(), reply(responder, next));
        Consumer<Consumer<StatusResponse>> withStatus =
                next -> member.maintenance().status(caller, StatusRequest.getDefaultInstance(), reply(responder, next));
        Consumer<Callable<Response>> asUser = work -> withStatus.accept(status -> later(responder, work));
        switch (name.startsWith(V2Relay.ROUTE) ? V2Relay.ROUTE : name) {
            case "api/session" ->
                withLogin.accept(login -> MemberState.session(member, login).send(responder));
            case "api/logout" -> logins.end(caller, reply(responder, user -> LOGGED_OUT.send(responder)));
            case "api/members" -> withMembers.accept(list -> later(responder, () -> probe.members(list)));
            case "api/status" ->
                withStatus.accept(status -> MemberState.status(status).send(responder));
            case "api/problems" ->
                withLogin.accept(login -> later(responder, () -> MemberState.problems(services.problems(), login)));
            case "api/history" -> asUser.accept(() -> Response.json(200, history.points()));
            case "api/leader" ->
                ifRoot.accept(user -> {
                    var move = new LeaderTransfer.Request(
                            caller, responder.secure(), !user.isEmpty(), request.parameter("id"));
                    withMembers.accept(list -> withStatus.accept(
                            status -> later(responder, () -> transfer.forward(move, status.getLeader(), list))));
                });
            case "api/kubernetes" ->
                asUser.accept(() -> kubernetes.decode(request.body(), responder.memory()::tryExtend));
            case "api/flags" -> asRoot.accept(user -> services.flags().response());
            case "api/parts" -> asRoot.accept(user -> Bundles.state(operations, services.providers(), user));
            case "api/backend" ->
                asRoot.accept(user -> Bundles.switchBackend(operations, user, request.parameter("name")));
            case "api/defragment" -> asRoot.accept(user -> Bundles.defragment(operations));
            case V2Relay.ROUTE -> ifRoot.accept(user -> relay(services.v2(), request, responder));
            default -> Response.error(404, "not found").send(responder);
        }
    }

    /** Passes on the user's name. As elsewhere, the audit log gets every change and every refusal, but no read that is allowed. */
    private static void requireRoot(
            Services services, Caller caller, HttpRequest request, HttpResponder responder, Consumer<String> next) {
        Runnable audited = () -> services.member().auth().requireRoot(caller, request.path(), reply(responder, next));
        if (!request.method().equals("GET")) {
            audited.run();
            return;
        }
        services.logins().describe(caller, reply(responder, login -> {
            if (login.root()) {
                next.accept(login.user());
            } else {
                audited.run();
            }
        }));
    }

    private static void relay(@Nullable HttpHandler v2, HttpRequest request, HttpResponder responder) {
        if (v2 == null) {
            Response.json(404, Map.of()).send(responder);
        } else if (!request.parameter("wait").isEmpty()) {
            // It would outlast the caller's right.
            Response.error(400, "the console does not wait for v2 keys").send(responder);
        } else {
            responder.later(() -> V2Relay.forward(v2, request, responder));
        }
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
