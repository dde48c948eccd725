package dev.quoin.deploy.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.server.Member;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.DeployMethods;
import dev.quoin.deploy.format.Json;
import dev.quoin.deploy.format.Progress;
import dev.quoin.deploy.local.Inspector;
import dev.quoin.deploy.local.JarStore;
import dev.quoin.deploy.local.Services;
import dev.quoin.deploy.rollout.StateStore;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * Answers the other members on the peer port. No request here changes what the member runs.
 *
 * @param pool the threads for the pages that read files
 */
public record PeerPages(
        Services services,
        Supplier<Progress> progress,
        StateStore store,
        JarStore jars,
        Inspector inspector,
        Candidates candidates,
        Executor pool)
        implements HttpHandler {
    public static final Map<String, Object> PROPERTIES =
            Map.of(PATHS, new String[] {PeerClient.PATH}, LISTENERS, new String[] {"peer"});
    private static final int PART_BYTES = 1 << 20;
    private static final String TEXT = "text/plain; charset=utf-8";

    @Override
    public void handle(HttpRequest request, HttpResponder responder) {
        Member member = services.member.get();
        boolean serving = member != null && member.serving();
        String page = request.path().replaceFirst(".*/", "");
        if (member != null
                && serving
                && !request.header(PeerClient.RECIPIENT)
                        .equals(Long.toHexString(member.header().getMemberId()))) {
            responder.respond(412, TEXT, "the request is for another member\n");
        } else if (page.equals("progress")) {
            json(responder, new PeerClient.Heartbeat(member != null && serving && member.hasLeader(), progress.get()));
        } else if (page.equals("jar") && !responder.memory().tryAdd(2L * PART_BYTES)) {
            refuse(request, responder, "the member has no memory to spare for a jar");
        } else {
            try {
                pool.execute(() -> answer(page, request, responder));
            } catch (RejectedExecutionException e) {
                responder.respond(503, TEXT, "too many requests\n");
            }
        }
    }

    private void answer(String page, HttpRequest request, HttpResponder responder) {
        try {
            switch (page) {
                case "document" -> json(responder, store.get().signed());
                case ClusterProviders.PAGE ->
                    json(
                            responder,
                            ClusterProviders.of(
                                    store.get(),
                                    services.currentBundles()
                                            .orElseThrow(
                                                    () -> new IOException("the bundle operations is not running"))));
                case "inspection" -> json(responder, inspector.inspect());
                case "check" ->
                    json(
                            responder,
                            candidates.check(
                                    Json.read(new String(request.body(), UTF_8), DeployMethods.CheckQuery.class)));
                case "jar" -> jar(request, responder);
                default -> responder.respond(404, TEXT, "404 page not found\n");
            }
        } catch (DeployException | IllegalArgumentException e) {
            responder.respond(400, TEXT, "the request is malformed\n");
        } catch (IOException | RuntimeException e) {
            responder.respond(503, TEXT, e + "\n");
        }
    }

    private void jar(HttpRequest request, HttpResponder responder) throws IOException {
        String sha256 = request.parameter("sha256");
        if (jars.has(sha256)) {
            responder.respond(
                    200,
                    Map.of("Content-Type", "application/octet-stream"),
                    jars.read(sha256, Long.parseLong(request.parameter("offset")), PART_BYTES));
        } else {
            responder.respond(404, TEXT, "no such jar\n");
        }
    }

    private static void json(HttpResponder responder, Record value) {
        responder.respond(200, "application/json", Json.write(value));
    }
}
