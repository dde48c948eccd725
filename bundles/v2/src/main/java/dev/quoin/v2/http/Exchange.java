package dev.quoin.v2.http;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.gocompat.json.JsonOutput;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One request, the headers gathered for its response, and the memory that it holds. Used by one thread at a time. */
public final class Exchange {

    private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);

    private final HttpRequest request;
    private final HttpResponder responder;
    private final Charge memory;
    private final ResponseMemory responseMemory;
    private final Map<String, String> headers = new LinkedHashMap<>();

    public Exchange(HttpRequest request, HttpResponder responder) {
        this.request = request;
        this.responder = responder;
        this.memory = responder.memory();
        this.responseMemory = new ResponseMemory(memory.child(Charge.Kind.RESPONSE));
    }

    public ResponseMemory responseMemory() {
        return responseMemory;
    }

    public HttpRequest request() {
        return request;
    }

    public HttpResponder responder() {
        return responder;
    }

    /** Reads the body as {@link JsonInput} does, and reserves the memory of the result. */
    public JsonInput jsonBody(JsonInput.Fields fields) throws HttpError {
        return JsonInput.parse(request.body(), fields, memory);
    }

    public Exchange header(String name, String value) {
        headers.put(name, value);
        return this;
    }

    public Exchange clusterId(long id) {
        return header("X-Etcd-Cluster-Id", Long.toHexString(id));
    }

    public Exchange json() {
        return header("Content-Type", "application/json");
    }

    /** Charges bytes until the request ends. Any thread. */
    public void reserve(Charge.Kind kind, long bytes) throws HttpError {
        Charge charge = memory.child(kind);
        if (!charge.tryExtend(bytes)) {
            throw HttpError.noMemory(charge.refusal(bytes));
        }
    }

    /**
     * Responds with a body that may be large. A GET whose response does not fit is refused here, because the listener would
     * answer 429. A write has happened, so it must not get the 503 after which clients repeat it.
     */
    public void respondIfFits(int status, byte[] body) throws HttpError {
        if (body.length > MemoryBudget.SMALL_BYTES && request.method().equals("GET")) {
            if (!memory.budget().isShort()) {
                memory.add(body.length);
            } else if (!memory.tryExtend(body.length)) {
                throw HttpError.noMemory(memory.refusal(body.length));
            }
        }
        respond(status, body);
    }

    public void respond(int status, byte[] body) {
        responder.respond(status, headers, body);
    }

    public void respond(int status) {
        respond(status, new byte[0]);
    }

    /** Closes the connection without a response. */
    public void abort() {

        responder.abort();
    }

    /**
     * Closes the connection if the request failed because the member or this bundle stops. v2 clients try another member after
     * a broken connection, but take a response as final.
     */
    public boolean abortedBy(Throwable failure) {
        Throwable cause = HttpError.unwrap(failure);
        boolean stopped = (cause instanceof MemberException || cause instanceof HttpError)
                && String.valueOf(cause.getMessage()).startsWith(EtcdError.STOPPED.text());
        if (stopped) {
            abort();
        }
        return stopped;
    }

    /**
     * Runs the next step of the request when a future completes. If the step throws, the request ends. It stays charged
     * until then, also if its client has left.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the callback catches everything
    public <T> void after(CompletableFuture<T> future, BiConsumer<T, @Nullable Throwable> step) {
        memory.retain();
        future.whenComplete((result, failure) -> {
            try {
                SafeCaller.run(() -> step.accept(result, failure), e -> {
                    LOG.error("failed to answer a v2 request", e);
                    abort();
                });
            } finally {
                memory.release();
            }
        });
    }

    /** Begins a response of unknown length. */
    public HttpResponder.HttpBody stream(int status) {
        return responder.stream(status, headers);
    }

    /** Whether the request has one of these methods; answers 405 if not. */
    public boolean allows(String... methods) {
        for (String method : methods) {
            if (method.equals(request.method())) {
                return true;
            }
        }
        header("Allow", String.join(",", methods)).plainError(405, "Method Not Allowed");
        return false;
    }

    public void notFound() {
        plainError(404, "404 page not found");
    }

    /** An error in the form of Go's {@code http.Error}. */
    public void plainError(int status, String text) {
        header("Content-Type", "text/plain; charset=utf-8").header("X-Content-Type-Options", "nosniff");
        respond(status, (text + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Answers {@code {"message": ...}}. As in etcd, the reason of an unexpected failure is only logged. */
    public void fail(Throwable failure) {
        if (!abortedBy(failure)) {
            error(failure);
        }
    }

    /** The same, also for a member that has stopped. */
    public void error(Throwable failure) {
        Throwable cause = HttpError.unwrap(failure);
        HttpError error = cause instanceof HttpError known ? known : new HttpError(500, "Internal Server Error");
        if (!(cause instanceof HttpError)) {
            LOG.atWarn().addKeyValue("internal-server-error", cause.toString()).log("v2 response error");
        }
        JsonOutput body = new JsonOutput().begin('{').field("message", error.text());
        json().respond(error.status(), body.end('}').take());
    }
}
