package dev.quoin.junit;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Starts the clusters that {@link Quoin} annotations describe, and keeps the shared ones. These are static because Spring's
 * cached contexts are too, and a build tool may start JUnit several times in one JVM. Thread-safe.
 */
final class AnnotatedClusters {
    private static final String SPRING_EXTENSION = "org.springframework.test.context.junit.jupiter.SpringExtension";
    private static final String DIRTIES_CONTEXT = "org.springframework.test.annotation.DirtiesContext";

    /** The key is an annotation with {@code shared = true}, or the base class of Spring tests. */
    private static final Map<Object, Cluster> SHARED = new HashMap<>();

    /** The cluster of the running Spring test class, by its base class. */
    private static final Map<Class<?>, Cluster> UNSHARED = new HashMap<>();

    /** The last Spring test class that has got a context of its own, by its base class. */
    private static final Map<Class<?>, Class<?>> CONTEXT_OWNERS = new HashMap<>();

    private AnnotatedClusters() {}

    private static Cluster start(Quoin asked) {
        ClusterBuilder builder = Cluster.of(asked.members())
                .flags(asked.flags())
                .tls(asked.autoTls() ? Tls.auto() : Tls.off())
                .features(asked.features())
                .bundles(Stream.of(asked.bundles()).map(Path::of).toArray(Path[]::new));
        if (!asked.rootPassword().isEmpty()) {
            builder.auth(asked.rootPassword());
        }
        return (asked.v2() ? builder.v2() : builder).start();
    }

    /** Starts the cluster of one class or method. */
    static Cluster startOwn(AnnotatedElement test, Quoin asked) {
        Cluster cluster = start(asked);
        synchronized (AnnotatedClusters.class) {
            springBase(test).ifPresent(base -> UNSHARED.put(base, cluster));
        }
        return cluster;
    }

    /** Closes the cluster of one class or method, unless a test has asked to share it. */
    static void closeOwn(Cluster cluster) {
        synchronized (AnnotatedClusters.class) {
            UNSHARED.values().remove(cluster);
            if (SHARED.containsValue(cluster)) {
                return;
            }
        }
        cluster.close();
    }

    /** Returns the running cluster that a class or method shares with others, or empty if it shares none. */
    static synchronized Optional<Cluster> shared(AnnotatedElement test) {
        return annotation(test)
                .flatMap(asked -> asked.shared()
                        ? Optional.of(running(asked, asked))
                        : springBase(test).filter(SHARED::containsKey).map(base -> running(base, asked)));
    }

    /** As {@link #shared}, but the Spring tests of one base class begin to share the cluster that is running. */
    static synchronized Optional<Cluster> share(Class<?> test) {
        springBase(test)
                .ifPresent(base -> SHARED.computeIfAbsent(
                        base,
                        key -> Objects.requireNonNullElseGet(
                                UNSHARED.remove(base),
                                () -> start(annotation(test).orElseThrow()))));
        return shared(test);
    }

    /** Returns the class whose Spring context a test class must use, or empty if Spring may choose. */
    static synchronized Optional<Class<?>> contextOwner(Class<?> test) {
        return springBase(test)
                .map(base ->
                        CONTEXT_OWNERS.merge(base, test, (earlier, own) -> SHARED.containsKey(base) ? earlier : own));
    }

    /** Returns whether a Spring test's context must close with its cluster. */
    static synchronized boolean endsItsContext(Class<?> test) {
        return springBase(test).filter(base -> !SHARED.containsKey(base)).isPresent();
    }

    static Optional<Quoin> annotation(AnnotatedElement test) {
        return AnnotationSupport.findAnnotation(test, Quoin.class);
    }

    private static synchronized Cluster running(Object key, Quoin asked) {
        Cluster cluster = SHARED.get(key);
        if (cluster == null || cluster.isClosed()) {
            cluster = start(asked);
            SHARED.put(key, cluster);
        }
        return cluster;
    }

    /** Returns the base class from which a Spring test inherits an annotation without {@code shared}, if Spring keeps its context. */
    private static Optional<Class<?>> springBase(AnnotatedElement test) {
        Optional<Quoin> asked = annotation(test).filter(found -> !found.shared());
        if (asked.isEmpty() || !(test instanceof Class<?> type) || !keepsSpringContext(type)) {
            return Optional.empty();
        }
        Class<?> base = type;
        for (Class<?> parent = type.getSuperclass();
                parent != null && annotation(parent).equals(asked);
                parent = parent.getSuperclass()) {
            base = parent;
        }
        return base != type || Modifier.isAbstract(type.getModifiers()) ? Optional.of(base) : Optional.empty();
    }

    private static boolean keepsSpringContext(Class<?> type) {
        return AnnotationSupport.findRepeatableAnnotations(type, ExtendWith.class).stream()
                        .flatMap(extensions -> Stream.of(extensions.value()))
                        .anyMatch(extension -> extension.getName().equals(SPRING_EXTENSION))
                && Stream.of(type.getAnnotations())
                        .noneMatch(annotation ->
                                annotation.annotationType().getName().equals(DIRTIES_CONTEXT));
    }
}
