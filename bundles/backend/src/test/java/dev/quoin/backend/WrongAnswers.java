package dev.quoin.backend;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.WriteBatch;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Makes a sound engine answer wrongly about revisions, without an exception. */
final class WrongAnswers {

    private WrongAnswers() {}

    /** @param fault names the wrong answer that is due now: loses, keeps, reorders, truncates, reuses, races or forgets; any other text for none */
    static Backend open(BackendFactory sound, Path directory, Supplier<String> fault) throws BackendException {
        Path files = fault.get().equals("forgets")
                ? directory.resolve(UUID.randomUUID().toString())
                : directory;
        files.toFile().mkdirs();
        return wrap(Backend.class, sound.open(files), fault);
    }

    private static <T> T wrap(Class<T> type, T sound, Supplier<String> fault) {
        AtomicReference<Object> position = new AtomicReference<>();
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    Object first = arguments == null ? null : arguments[0];
                    if (first instanceof WriteBatch batch) {
                        arguments[0] = wrap(WriteBatch.class, batch, fault);
                    } else if (first instanceof WriteBatch.Visitor visitor) {
                        arguments[0] = wrap(WriteBatch.Visitor.class, visitor, fault);
                    }
                    String call = first == Bucket.KEY ? fault.get() + " " + method.getName() : "";
                    if (call.equals("loses append") || call.equals("keeps delete")) {
                        return null;
                    } else if (call.equals("truncates append") && arguments[2] instanceof byte[] value) {
                        arguments[2] = Arrays.copyOf(value, value.length - 1);
                    } else if (call.equals("races get")) {
                        // It seeks and then reads, with one position for all of a snapshot's readers.
                        position.set(arguments[1]);
                        LockSupport.parkNanos(1_000);
                        arguments[1] = position.get();
                    }
                    try {
                        Object result = method.invoke(sound, arguments);
                        if (call.equals("reorders scan")) {
                            return reversed((BackendSnapshot.Cursor) result);
                        } else if (call.equals("reuses scan")) {
                            return reusing((BackendSnapshot.Cursor) result);
                        }
                        return result instanceof BackendSnapshot state
                                ? wrap(BackendSnapshot.class, state, fault)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    /** Returns each key and value in the array of the last one of that length. */
    private static Object reusing(BackendSnapshot.Cursor sound) {
        Map<String, byte[]> buffers = new HashMap<>();
        Class<?> type = BackendSnapshot.Cursor.class;
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
            Object result = method.invoke(sound, arguments);
            if (result instanceof byte[] bytes) {
                result = buffers.computeIfAbsent(method.getName() + bytes.length, unused -> new byte[bytes.length]);
                System.arraycopy(bytes, 0, result, 0, bytes.length);
            }
            return result;
        });
    }

    private static BackendSnapshot.Cursor reversed(BackendSnapshot.Cursor sound) throws BackendException {
        Deque<Map.Entry<byte[], byte[]>> records = new ArrayDeque<>();
        try (sound) {
            while (sound.next()) {
                records.push(Map.entry(sound.key(), sound.value()));
            }
        }
        return new BackendSnapshot.Cursor() {
            private Map.Entry<byte[], byte[]> current;

            @Override
            public boolean next() {
                current = records.poll();
                return current != null;
            }

            @Override
            public byte[] key() {
                return current.getKey();
            }

            @Override
            public byte[] value() {
                return current.getValue();
            }

            @Override
            public void close() {}
        };
    }
}
