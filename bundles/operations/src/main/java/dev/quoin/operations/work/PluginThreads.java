package dev.quoin.operations.work;

import dev.quoin.api.providers.Provider;
import dev.quoin.operations.bundles.InstalledBundles;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;

/**
 * Finds the threads that the framework or the store has lent to a plugin. A plugin may be activated on the thread of an operation,
 * of the launcher, of Config Admin or of SCR, so only the stacks tell where it hangs.
 *
 * @param owner returns the name of the plugin that has a class, or the empty string
 * @param providers returns the third parties' bundles whose core services the member calls on its own threads
 */
public record PluginThreads(UnaryOperator<String> owner, Supplier<List<Bundle>> providers) {
    private static final Pattern FRAMEWORK =
            Pattern.compile("(org\\.apache\\.felix|org\\.eclipse\\.osgi|dev\\.quoin\\.operations)\\..*");
    private static final Pattern STORE = Pattern.compile("dev\\.quoin\\.(backend|wal)\\..*");

    /**
     * A call of a plugin.
     *
     * @param inStore whether the thread is using the store, whose files an interrupt would close
     */
    record Call(Thread thread, String bundle, String type, String method, boolean inStore) {
        boolean isRunning() {
            return Stream.of(thread.getStackTrace())
                    .anyMatch(frame -> frame.getClassName().equals(type)
                            && frame.getMethodName().equals(method));
        }

        String describe() {
            return bundle + " did not return from " + type + "." + method + " in time";
        }
    }

    public PluginThreads(UnaryOperator<String> owner) {
        this(owner, List::of);
    }

    /** Looks for the classes of third parties' bundles. */
    public static PluginThreads of(InstalledBundles bundles, AddedBundles added) {
        return new PluginThreads(
                type -> bundles.list(true).stream()
                        .filter(bundle -> InstalledBundles.isPlugin(bundle)
                                || (added.contains(bundle) && !InstalledBundles.isOurs(bundle)))
                        .filter(bundle -> has(bundle, type))
                        .map(InstalledBundles::name)
                        .findFirst()
                        .orElse(""),
                () -> {
                    List<String> names = bundles.providers().thirdParties().stream()
                            .map(Provider::bundle)
                            .toList();
                    return bundles.list(true).stream()
                            .filter(bundle -> names.contains(InstalledBundles.name(bundle)))
                            .toList();
                });
    }

    private static boolean has(Bundle bundle, String type) {
        try {
            return bundle.getEntry(type.replace('.', '/') + ".class") != null;
        } catch (IllegalStateException uninstalled) {
            return false;
        }
    }

    /** Returns the calls that are running now. */
    List<Call> find() {
        List<Call> calls = new ArrayList<>();
        List<Bundle> called = providers.get();
        Thread.getAllStackTraces().forEach((thread, frames) -> {
            Optional<Call> ofProvider = providerCall(thread, frames, called);
            if (ofProvider.isPresent()) {
                calls.add(ofProvider.get());
                return;
            }
            boolean lent = false;
            for (int i = frames.length - 1; i >= 0; i--) {
                String type = frames[i].getClassName();
                String bundle = lent ? owner.apply(type) : "";
                if (!bundle.isEmpty()) {
                    boolean inStore = Stream.of(frames)
                            .anyMatch(
                                    frame -> STORE.matcher(frame.getClassName()).matches());
                    calls.add(new Call(thread, bundle, type, frames[i].getMethodName(), inStore));
                    return;
                }
                lent |= FRAMEWORK.matcher(type).matches() || STORE.matcher(type).matches();
            }
        });
        return calls;
    }

    /** Finds a provider that Quoin's code has called, and that is not just waiting for Quoin's code in turn, as a wrapper does. */
    private static Optional<Call> providerCall(Thread thread, StackTraceElement[] frames, List<Bundle> providers) {
        Call outermost = null;
        for (StackTraceElement frame : frames) {
            String type = frame.getClassName();
            Optional<Bundle> provider =
                    providers.stream().filter(bundle -> has(bundle, type)).findFirst();
            if (provider.isPresent()) {
                outermost = new Call(thread, InstalledBundles.name(provider.get()), type, frame.getMethodName(), false);
            } else if (type.startsWith(InstalledBundles.PREFIX)) {
                return Optional.ofNullable(outermost);
            }
        }
        return Optional.empty();
    }
}
