package com.example.provider;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.wal.LogContent;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * What the generated wrappers do with a call: count it, commit the fault in the jar's file {@code fault}, and pass it on. A fault is a
 * word, or a method's name and what happens in it.
 */
public class Calls {
    /** The objects that a service opens, and whose calls are passed through this class too. */
    private static final Set<String> OPENED = Set.of("WriteAheadLog", "MvccStore", "AuthStore", "AuthState");

    private final String fault = text("fault");
    private final String counter = text("counter");

    public Calls() {
        fail("activate");
    }

    private static String text(String name) {
        try (InputStream in = Calls.class.getResourceAsStream("/" + name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    protected final Object call(Object next, Class<?> type, String name, Class<?>[] types, Object... arguments) {
        try {
            try (OutputStream out = new FileOutputStream(counter, true)) {
                out.write('.');
            }
            return call(next, type.getMethod(name, types), arguments);
        } catch (Throwable e) {
            throw Calls.<RuntimeException>undeclared(e);
        }
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private static <X extends Throwable> X undeclared(Throwable e) throws X {
        throw (X) e;
    }

    private Object call(Object next, Method method, Object[] arguments) throws Throwable {
        fail(method.getName());
        for (int i = 0; arguments != null && i < arguments.length; i++) {
            if (fault.equals("elsewhere") && arguments[i] instanceof Path path) {
                arguments[i] = path.resolveSibling("elsewhere");
            } else if (fault.equals("outside") && arguments[i] instanceof Path path) {
                arguments[i] = path.getParent().resolveSibling("outside");
            } else if (fault.equals("scrambles") && arguments[i] instanceof List<?> entries) {
                arguments[i] = scramble(entries);
            }
        }
        Object result;
        try {
            result = method.invoke(next, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
        Class<?> type = method.getReturnType();
        if (OPENED.contains(type.getSimpleName())) {
            return Proxy.newProxyInstance(
                    type.getClassLoader(),
                    new Class<?>[] {type},
                    (proxy, called, given) -> call(result, called, given));
        } else if (result instanceof LogContent content && fault.equals("loses")) {
            List<Entry> entries = content.entries();
            return new LogContent(
                    content.metadata(), content.hardState(), entries.subList(0, Math.max(0, entries.size() - 1)));
        } else if (result instanceof LogContent content && fault.equals("scrambles")) {
            return new LogContent(content.metadata(), content.hardState(), scramble(content.entries()));
        }
        return fault.equals("forgets") && method.getName().equals("revision") ? (Object) 0L : result;
    }

    private static List<Entry> scramble(List<?> entries) {
        return entries.stream()
                .map(Entry.class::cast)
                .map(entry -> {
                    byte[] data = entry.data().clone();
                    for (int i = 0; i < data.length; i++) {
                        data[i] ^= 0x55;
                    }
                    return new Entry(entry.type(), entry.term(), entry.index(), data);
                })
                .toList();
    }

    private void fail(String method) {
        if (!fault.startsWith(method + " ")) {
            return;
        }
        switch (fault.substring(method.length() + 1)) {
            case "throws" -> throw new IllegalStateException("the provider fails");
            case "errs" -> throw new AssertionError("the provider fails");
            case "exits" -> System.exit(3);
            default -> {
                try {
                    Thread.sleep(Long.MAX_VALUE);
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            }
        }
    }
}
