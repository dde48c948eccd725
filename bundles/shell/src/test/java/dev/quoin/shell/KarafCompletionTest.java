package dev.quoin.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.apache.felix.gogo.runtime.threadio.ThreadIOImpl;
import org.apache.karaf.shell.api.console.Command;
import org.apache.karaf.shell.api.console.Completer;
import org.apache.karaf.shell.api.console.Parser;
import org.apache.karaf.shell.api.console.Registry;
import org.apache.karaf.shell.api.console.Session;
import org.apache.karaf.shell.impl.console.CommandsCompleter;
import org.apache.karaf.shell.impl.console.SessionFactoryImpl;
import org.apache.karaf.shell.support.parsing.DefaultParser;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleListener;

/** With the sessions of a real Karaf, and commands as it makes them of Gogo's. */
final class KarafCompletionTest {
    private static final BundleEvent STARTED =
            new BundleEvent(BundleEvent.STARTED, answering(Bundle.class, (method, argument) -> null));

    private final SessionFactoryImpl karaf = new SessionFactoryImpl(new ThreadIOImpl());
    private final Registry registry = karaf.getRegistry();
    private final NextWords next = new NextWords(NextWordsTest.operations());
    private final List<BundleListener> listeners = new ArrayList<>();
    private final BundleContext context = answering(BundleContext.class, (method, argument) -> switch (method) {
        case "addBundleListener" -> listeners.add((BundleListener) argument);
        case "removeBundleListener" -> listeners.remove(argument);
        default -> throw new UnsupportedOperationException(method);
    });

    @Test
    void argumentsAreCompleted() {
        registerGogos();
        completion();
        assertThat(completed("quoin:ba")).containsExactly("quoin:backend");
        assertThat(completed("quoin:backend ")).containsExactly("list", "switch");
        assertThat(completed("quoin:backend switch ")).containsExactly("memory", "xodus");
        assertThat(completed("backend switch ")).containsExactly("memory", "xodus");
        assertThat(completed("quoin:bundle update ")).containsExactly("dev.quoin.v3");
    }

    @Test
    void commandsAreAwaitedFromAKarafThatStartsLater() {
        completion();
        registerGogos();
        assertThat(completed("quoin:backend ")).isEmpty();
        listeners.get(0).bundleChanged(STARTED);
        assertThat(completed("quoin:backend ")).containsExactly("list", "switch");
    }

    @Test
    void nothingStaysBehind() {
        registerGogos();
        List<Command> before = registry.getCommands();
        KarafCompletion completion = completion();
        BundleListener listener = listeners.get(0);
        assertThat(registry.getCommands()).hasSize(before.size() + 2);

        completion.close();
        completion.close();
        listener.bundleChanged(STARTED);
        assertThat(registry.getCommands()).isEqualTo(before);
        assertThat(listeners).isEmpty();
    }

    /** A type of the framework of which only methods with at most one argument are called. */
    private static <T> T answering(Class<T> type, BiFunction<String, @Nullable Object, @Nullable Object> answer) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> answer.apply(method.getName(), arguments == null ? null : arguments[0])));
    }

    private KarafCompletion completion() {
        return new KarafCompletion(context, karaf, next);
    }

    private void registerGogos() {
        registry.register(new Gogos("backend"));
        registry.register(new Gogos("bundle"));
    }

    private List<String> completed(String line) {
        PrintStream none = new PrintStream(PrintStream.nullOutputStream());
        // A session without a parent asks the Security Manager for its user, which fails on Java 25.
        Session parent = answering(Session.class, (method, argument) -> null);
        try (Session session = karaf.create(new ByteArrayInputStream(new byte[0]), none, none, parent)) {
            session.put(Session.SCOPE, "shell:bundle:*");
            session.put(Session.SUBSHELL, "");
            List<String> candidates = new ArrayList<>();
            new CommandsCompleter(karaf, session)
                    .complete(session, new DefaultParser().parse(session, line, line.length()), candidates);
            return candidates;
        }
    }

    private record Gogos(String name) implements Command {
        @Override
        public String getScope() {
            return "quoin";
        }

        @Override
        public String getName() {
            return name;
        }

        @Override
        public String getDescription() {
            return name;
        }

        @Override
        public @Nullable Completer getCompleter(boolean scoped) {
            return null;
        }

        @Override
        public @Nullable Parser getParser() {
            return null;
        }

        @Override
        public Object execute(Session session, List<Object> arguments) {
            return arguments;
        }
    }
}
