package dev.quoin.shell;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.framework.BundleContext;

/** Completes arguments in Karaf's sessions, which come and go, where the container knows what these are. */
final class Completions {
    private final BundleContext context;
    private final NextWords next;
    private final Map<Object, KarafCompletion> offered = new ConcurrentHashMap<>();

    Completions(BundleContext context, NextWords next) {
        this.context = context;
        this.next = next;
    }

    void bind(Object sessions) {
        try {
            offered.put(sessions, new KarafCompletion(context, sessions, next));
        } catch (NoClassDefFoundError e) {
            // The import is dynamic, and this Karaf's shell has a version that it does not match.
        }
    }

    /** To be called once the commands are registered: a Karaf that was bound before had nothing to complete. */
    void commandsRegistered() {
        // No method reference, which would load the class without Karaf too.
        for (KarafCompletion completion : offered.values()) {
            completion.offer();
        }
    }

    void unbind(Object sessions) {
        KarafCompletion completion = offered.remove(sessions);
        if (completion != null) {
            completion.close();
        }
    }
}
