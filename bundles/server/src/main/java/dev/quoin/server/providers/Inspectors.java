package dev.quoin.server.providers;

import dev.quoin.api.storage.DirectoryContents;
import dev.quoin.api.storage.DirectoryInspector;
import dev.quoin.api.storage.RefusedException;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.os.FailureText;
import dev.quoin.server.config.DataDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/** Calls the providers' {@link DirectoryInspector} services. Without one, it does not even list the directory. Any thread that may block. */
record Inspectors(BundleContext context) {

    private static final int LOOKS_MAX = 5;

    /** Throws if an inspector refuses the directory, or fails. */
    void check(DataDirectory directory) throws IOException {
        for (ServiceReference<DirectoryInspector> reference : references()) {
            DirectoryContents contents = DirectoryListing.of(directory);
            String bundle = name(reference);
            try {
                SafeCaller.run(() -> fetch(reference).check(contents), failure -> {
                    throw new RefusedException(
                            "the bundle " + bundle + " refuses " + directory.root() + ", and nothing was changed: "
                                    + FailureText.of(failure),
                            failure);
                });
            } finally {
                context.ungetService(reference);
            }
        }
    }

    /** Returns the sentences of all inspectors. */
    List<String> status(DataDirectory directory) {
        List<String> notes = new ArrayList<>();
        for (ServiceReference<DirectoryInspector> reference : references()) {
            String bundle = name(reference);
            SafeCaller.run(
                    () -> notes.addAll(status(fetch(reference), directory)),
                    failure -> notes.add(failed(bundle, failure)));
            context.ungetService(reference);
        }
        return notes;
    }

    /** A file that is renamed after the listing escapes the inspector, so an answer counts only if no name has appeared meanwhile. */
    static List<String> status(DirectoryInspector inspector, DataDirectory directory) throws IOException {
        DirectoryContents before = DirectoryListing.forStatus(directory);
        for (int look = 0; look < LOOKS_MAX; look++) {
            List<String> sentences = List.copyOf(inspector.status(before));
            DirectoryContents after = DirectoryListing.forStatus(directory);
            if (Set.copyOf(before.files()).containsAll(after.files())
                    && before.stores().containsAll(after.stores())) {
                return sentences;
            }
            before = after;
        }
        return List.of("the data directory changes too fast to be inspected; ask again");
    }

    /** Returns whether an inspector demands a rewrite. Throws if none does, but one has failed. */
    boolean needRewrite(DataDirectory directory) throws IOException {
        List<String> failures = new ArrayList<>();
        for (ServiceReference<DirectoryInspector> reference : references()) {
            String bundle = name(reference);
            boolean needed = SafeCaller.call(
                    () -> fetch(reference).needsRewrite(DirectoryListing.replacedByRewrite(directory)), failure -> {
                        failures.add(failed(bundle, failure));
                        return false;
                    });
            context.ungetService(reference);
            if (needed) {
                return true;
            }
        }
        if (!failures.isEmpty()) {
            throw new IOException(String.join(", and ", failures));
        }
        return false;
    }

    /** The message of a failure could quote a secret, and other members read the status. */
    private static String failed(String bundle, Throwable failure) {
        return "the bundle " + bundle + " cannot inspect the data directory: "
                + failure.getClass().getName();
    }

    boolean has(String bundle) {
        return references().stream().map(Inspectors::name).anyMatch(bundle::equals);
    }

    private DirectoryInspector fetch(ServiceReference<DirectoryInspector> reference) throws IOException {
        DirectoryInspector inspector = context.getService(reference);
        if (inspector == null) {
            throw new IOException("its inspector does not start");
        }
        return inspector;
    }

    private static String name(ServiceReference<?> reference) {
        return Optional.ofNullable(reference.getBundle())
                .map(Registrations::name)
                .orElse("that has just stopped");
    }

    private Collection<ServiceReference<DirectoryInspector>> references() {
        try {
            return context.getServiceReferences(DirectoryInspector.class, null);
        } catch (InvalidSyntaxException e) {
            throw new AssertionError("there is no filter", e);
        }
    }
}
