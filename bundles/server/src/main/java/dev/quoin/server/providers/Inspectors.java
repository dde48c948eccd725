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
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/** Calls the providers' {@link DirectoryInspector} services. Without one, it does not even list the directory. Any thread that may block. */
record Inspectors(BundleContext context) {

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
            // The message of a failure could quote a secret, and other members read the status.
            SafeCaller.run(
                    () -> notes.addAll(List.copyOf(fetch(reference).status(DirectoryListing.of(directory)))),
                    failure -> notes.add("the bundle " + bundle + " cannot inspect the data directory: "
                            + failure.getClass().getName()));
            context.ungetService(reference);
        }
        return notes;
    }

    /** Returns whether an inspector demands a rewrite. One that fails does not. */
    boolean needRewrite(DataDirectory directory) {
        for (ServiceReference<DirectoryInspector> reference : references()) {
            boolean needed = SafeCaller.call(
                    () -> fetch(reference).needsRewrite(DirectoryListing.replacedByRewrite(directory)),
                    failure -> false);
            context.ungetService(reference);
            if (needed) {
                return true;
            }
        }
        return false;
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
