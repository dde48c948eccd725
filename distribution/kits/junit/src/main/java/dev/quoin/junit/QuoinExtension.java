package dev.quoin.junit;

import java.lang.reflect.AnnotatedElement;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;

/** What {@link Quoin} stands for. A cluster that is not shared ends with the store of its class or method. */
final class QuoinExtension implements BeforeAllCallback, BeforeEachCallback, ParameterResolver {
    private static final Namespace NAMESPACE = Namespace.create(QuoinExtension.class);

    @Override
    public void beforeAll(ExtensionContext context) {
        startWhereAsked(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        startWhereAsked(context);
    }

    /** Returns the cluster of this very class or method, which the first call starts, or empty if it has no annotation. */
    private static Optional<Cluster> startWhereAsked(ExtensionContext context) {
        return context.getElement()
                .flatMap(element -> AnnotatedClusters.annotation(element)
                        .map(asked -> AnnotatedClusters.shared(element).orElseGet(() -> own(context, element, asked))));
    }

    private static Cluster own(ExtensionContext context, AnnotatedElement element, Quoin asked) {
        // Held until the last class is done, so that the distribution is unpacked once.
        once(context.getRoot(), HeldInstallation.class, HeldInstallation.class, HeldInstallation::new);
        return once(
                        context,
                        element,
                        HeldCluster.class,
                        () -> new HeldCluster(AnnotatedClusters.startOwn(element, asked)))
                .cluster();
    }

    @SuppressWarnings("deprecation") // its successor is missing in JUnit 5
    private static <T> T once(ExtensionContext context, Object key, Class<T> type, Supplier<T> maker) {
        return context.getStore(NAMESPACE).getOrComputeIfAbsent(key, absent -> maker.get(), type);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == Cluster.class || type == Member.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Cluster cluster = nearest(context)
                .orElseThrow(() -> new ParameterResolutionException("cannot inject a parameter of "
                        + parameter.getDeclaringExecutable() + "; add @Quoin to the test class or method"));
        return parameter.getParameter().getType() == Cluster.class ? cluster : cluster.member(0);
    }

    /** This may start the cluster: with the lifecycle {@code PER_CLASS}, the constructor runs before {@link #beforeAll}. */
    private static Optional<Cluster> nearest(ExtensionContext context) {
        return startWhereAsked(context).or(() -> context.getParent().flatMap(QuoinExtension::nearest));
    }

    /** Closed by JUnit with the store that it is in. */
    @SuppressWarnings("deprecation") // JUnit before 5.13 needs CloseableResource; later ones warn without AutoCloseable
    private record HeldCluster(Cluster cluster) implements Store.CloseableResource, AutoCloseable {
        @Override
        public void close() {
            AnnotatedClusters.closeOwn(cluster);
        }
    }

    /** Closed by JUnit after the last test. */
    @SuppressWarnings("deprecation") // JUnit before 5.13 needs CloseableResource; later ones warn without AutoCloseable
    private static final class HeldInstallation implements Store.CloseableResource, AutoCloseable {
        HeldInstallation() {
            SharedInstallation.acquire();
        }

        @Override
        public void close() {
            SharedInstallation.release();
        }
    }
}
