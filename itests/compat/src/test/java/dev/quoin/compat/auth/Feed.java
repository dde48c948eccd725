package dev.quoin.compat.auth;

import dev.quoin.itests.support.Await;
import io.grpc.stub.StreamObserver;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/** All that one call has received, as text, and how it has ended. */
final class Feed implements Flow.Subscriber<String>, WebSocket.Listener {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    final CompletableFuture<String> ended = new CompletableFuture<>();
    final Interface way;

    @SuppressWarnings("JdkObsolete") // written and read by different threads
    private final StringBuffer received = new StringBuffer();

    Feed(Interface way) {
        this.way = way;
    }

    /** Whether a value has arrived, plain or as JSON carries it. */
    boolean has(String value) {
        return received.indexOf(value) >= 0 || received.indexOf(Visitor.base64(value)) >= 0;
    }

    void await(String value) {
        Await.until(LIMIT, () -> value + " in " + this, () -> has(value));
    }

    /** Returns the last message or the error. */
    String awaitEnd() {
        Await.until(LIMIT, () -> "the end of " + this, ended::isDone);
        return ended.join();
    }

    <T> StreamObserver<T> observer() {
        return new StreamObserver<>() {
            @Override
            public void onNext(T message) {
                Feed.this.onNext(String.valueOf(message));
            }

            @Override
            public void onError(Throwable failure) {
                Feed.this.onError(failure);
            }

            @Override
            public void onCompleted() {
                onComplete();
            }
        };
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(String message) {
        received.append(message);
        if (message.contains("canceled")) {
            ended.complete(message);
        }
    }

    @Override
    public void onError(Throwable failure) {
        ended.complete(failure.toString());
    }

    @Override
    public void onComplete() {
        ended.complete("");
    }

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
        onNext(part.toString());
        socket.request(1);
        return null;
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
        onComplete();
        return null;
    }

    @Override
    public void onError(WebSocket socket, Throwable failure) {
        onError(failure);
    }

    @Override
    public String toString() {
        return way + " (" + ended.getNow("open") + "): " + received;
    }
}
