package dev.quoin.itests.support.fake;

import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.endpoint.WebSocket;
import dev.quoin.api.memory.Charge;
import java.util.Map;

/** A responder without a connection: it has no TLS, counts no memory, and runs tasks at once. */
public interface FakeResponder extends HttpResponder {
    @Override
    default void onDisconnect(Runnable task) {}

    @Override
    default void abort() {}

    @Override
    default String requestTarget() {
        return "";
    }

    @Override
    default Charge memory() {
        return Charge.uncounted();
    }

    @Override
    default void later(Runnable task) {
        task.run();
    }

    @Override
    default boolean secure() {
        return false;
    }

    @Override
    default WebSocket upgrade(Map<String, String> headers, WebSocket.Listener listener) {
        throw new UnsupportedOperationException("this responder cannot upgrade to WebSocket");
    }
}
