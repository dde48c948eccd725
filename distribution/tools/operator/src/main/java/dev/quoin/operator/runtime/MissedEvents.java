package dev.quoin.operator.runtime;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.AbstractEventSource;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.event.source.ResourceAction;
import io.javaoperatorsdk.operator.processing.event.source.controller.ResourceEvent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles a resource that was created just after the deletion of another with its name. When the SDK has reconciled a deletion,
 * it drops all events and timers of that name, so the new resource would wait for its next edit. Thread-safe.
 */
public final class MissedEvents<R extends HasMetadata> {
    private static final int CHECK_SECONDS = 2;

    /** The UID that was last reconciled under each name, unless a deletion has been since. */
    private final Map<ResourceID, String> reconciled = new ConcurrentHashMap<>();

    /** Call it first in each pass. That of a deletion may be given the new resource. */
    public void reconciling(R resource, boolean deletion) {
        if (deletion) {
            reconciled.remove(ResourceID.fromResource(resource));
        } else {
            reconciled.put(
                    ResourceID.fromResource(resource), resource.getMetadata().getUid());
        }
    }

    List<R> among(Stream<R> resources) {
        return resources
                .filter(it -> !it.getMetadata().getUid().equals(reconciled.get(ResourceID.fromResource(it))))
                .toList();
    }

    /** Looks for such resources in the informer's cache, at no cost to the API server. */
    public EventSource<Void, R> source(EventSourceContext<R> context) {
        return new AbstractEventSource<>(Void.class, "missed-events") {
            private @Nullable ScheduledExecutorService timer;

            @Override
            public void start() {
                super.start();
                timer = Executors.newSingleThreadScheduledExecutor(new ThreadFactoryBuilder()
                        .setNameFormat(name())
                        .setDaemon(true)
                        .build());
                var unused = timer.scheduleWithFixedDelay(this::check, CHECK_SECONDS, CHECK_SECONDS, TimeUnit.SECONDS);
            }

            @Override
            public Set<Void> getSecondaryResources(R primary) {
                return Set.of();
            }

            private void check() {
                for (R resource : among(context.getPrimaryCache().list())) {
                    // The SDK ignores any other event about a name that it has forgotten.
                    getEventHandler()
                            .handleEvent(new ResourceEvent(
                                    ResourceAction.ADDED, ResourceID.fromResource(resource), resource));
                }
            }

            @Override
            public void stop() {
                super.stop();
                if (timer != null) {
                    timer.shutdownNow();
                }
            }
        };
    }
}
