package dev.quoin.shell;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.karaf.shell.api.console.Command;
import org.apache.karaf.shell.api.console.Registry;
import org.apache.karaf.shell.api.console.SessionFactory;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleListener;

/**
 * Has Karaf complete the arguments of our commands. Only this class and {@link CompletedCommand} name Karaf's, so that they
 * need not be loaded where these are not.
 *
 * <p>Of two commands with one name Karaf runs the first and has the last complete, so ours must come second. Karaf offers its
 * sessions before it has taken up the commands of others; the event that its bundle has started comes after that.
 */
final class KarafCompletion implements AutoCloseable {
    private static final List<String> NAMES = List.of("backend", "bundle");

    private final BundleContext context;
    private final Registry registry;
    private final NextWords next;
    private final BundleListener listener = event -> offer();
    private final Map<String, Command> offered = new HashMap<>();
    private boolean closed;

    KarafCompletion(BundleContext context, Object sessions, NextWords next) {
        this.context = context;
        this.registry = ((SessionFactory) sessions).getRegistry();
        this.next = next;
        context.addBundleListener(listener);
        offer();
    }

    /** Completes those of our commands that Karaf knows by now. */
    synchronized void offer() {
        for (String name : NAMES) {
            Command original = registry.getCommand("quoin", name);
            if (!closed && original != null && !offered.containsKey(name)) {
                Command completed = new CompletedCommand(original, next);
                registry.register(completed);
                offered.put(name, completed);
            }
        }
    }

    /** To be called when the commands themselves are gone: with one of a name Karaf stops running the other. */
    @Override
    public synchronized void close() {
        closed = true;
        context.removeBundleListener(listener);
        offered.values().forEach(registry::unregister);
        offered.clear();
    }
}
