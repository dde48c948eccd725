package dev.quoin.itests.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The commands of {@code bin/quoin} and {@code bin/etcdutl}, called in the test's JVM from the distribution's jars. They run one at
 * a time, because they print to {@link System#out}. An {@link Output} has standard output and error together.
 */
public final class Tools {
    private static @Nullable ClassLoader shared;

    private interface Command {
        Object execute(ClassLoader loader) throws ReflectiveOperationException;
    }

    private Tools() {}

    public static Output quoin(String... arguments) {
        return run(loader -> {
            Object parser = loader.loadClass("dev.quoin.ctl.quoin.Quoin")
                    .getMethod("commandLine")
                    .invoke(null);
            return parser.getClass().getMethod("execute", String[].class).invoke(parser, (Object) arguments);
        });
    }

    static Output etcdutl(String... arguments) {
        return run(loader -> {
            Class<?> tool = loader.loadClass("dev.quoin.ctl.etcdutl.Etcdutl");
            Object parser = accessible(tool, "commandLine", Map.class).invoke(null, Map.of());
            return accessible(tool, "execute", parser.getClass(), String[].class)
                    .invoke(null, parser, arguments);
        });
    }

    private static Method accessible(Class<?> type, String name, Class<?>... parameters) throws NoSuchMethodException {
        Method method = type.getDeclaredMethod(name, parameters);
        method.setAccessible(true);
        return method;
    }

    private static synchronized Output run(Command command) {
        Thread thread = Thread.currentThread();
        ClassLoader ofTest = thread.getContextClassLoader();
        PrintStream out = System.out;
        PrintStream err = System.err;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        try {
            ClassLoader loader = loader();
            thread.setContextClassLoader(loader);
            System.setOut(new PrintStream(new Capture(loader, printed, out), true, UTF_8));
            System.setErr(new PrintStream(new Capture(loader, printed, err), true, UTF_8));
            int status = (Integer) command.execute(loader);
            return new Output(status, printed.toString(UTF_8));
        } catch (IOException | ReflectiveOperationException e) {
            throw new IllegalStateException("the tool failed after printing: " + printed.toString(UTF_8), e);
        } finally {
            System.setOut(out);
            System.setErr(err);
            thread.setContextClassLoader(ofTest);
        }
    }

    private static ClassLoader loader() throws IOException {
        if (shared == null) {
            // Their log bypasses System.err, and would fill the build's output with Netty's warnings.
            System.getProperties().putIfAbsent("dev.quoin.log.level", "error");
            List<Path> jars = new ArrayList<>(DistributionLoader.libraries(
                    "ctl", "shell", "lib.log", "picocli", "client", "archiver", "snakeyaml"));
            jars.addAll(DistributionLoader.bundles());
            shared = new DistributionLoader(jars);
        }
        return shared;
    }

    /** Captures what the threads of a tool write, which have its context class loader, and passes on what other tests write. */
    private static final class Capture extends OutputStream {
        private final ClassLoader tool;
        private final OutputStream captured;
        private final OutputStream original;

        Capture(ClassLoader tool, OutputStream captured, OutputStream original) {
            this.tool = tool;
            this.captured = captured;
            this.original = original;
        }

        @Override
        public void write(int value) throws IOException {
            target().write(value);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            target().write(bytes, offset, length);
        }

        private OutputStream target() {
            return tool.equals(Thread.currentThread().getContextClassLoader()) ? captured : original;
        }
    }
}
