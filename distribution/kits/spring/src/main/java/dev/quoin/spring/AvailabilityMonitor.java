package dev.quoin.spring;

import dev.quoin.common.errors.SafeCaller;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/**
 * Makes the application live and ready only while both it and Quoin are. Spring Boot keeps just the last event of each state, so
 * either would overwrite the other's. This class keeps them apart, and publishes the result whenever the last event differs from it.
 */
final class AvailabilityMonitor implements ApplicationListener<AvailabilityChangeEvent<?>>, SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(AvailabilityMonitor.class);
    private static final long INTERVAL_SECONDS = 1;

    private final ApplicationEventPublisher publisher;
    private final Supplier<Optional<String>> readiness;

    /** The last events of Spring Boot and of the application. */
    private final ApplicationAvailabilityBean application = new ApplicationAvailabilityBean();

    /** The states that Quoin fails, by their types. */
    private final Map<Class<?>, AvailabilityChangeEvent<?>> failing = new ConcurrentHashMap<>();

    /** What listeners have last been told, by anybody. */
    private final Map<Class<?>, AvailabilityState> published = new ConcurrentHashMap<>();

    private volatile @Nullable ScheduledExecutorService timer;

    /** An event of this class. Its source is the member's exception, or the reason for not being ready. */
    private static final class OwnEvent<S extends AvailabilityState> extends AvailabilityChangeEvent<S> {
        private static final long serialVersionUID = 1;

        OwnEvent(Object source, S state) {
            super(source, state);
        }
    }

    /** Takes a check that returns, within a bounded time, why the application is not ready. */
    AvailabilityMonitor(ApplicationEventPublisher publisher, Supplier<Optional<String>> readiness) {
        this.publisher = publisher;
        this.readiness = readiness;
    }

    /** Returns the event that decides a state. It never blocks. */
    @SuppressWarnings("unchecked") // The key of each event is the type of its state.
    <S extends AvailabilityState> @Nullable AvailabilityChangeEvent<S> current(Class<S> type) {
        AvailabilityChangeEvent<S> failure = (AvailabilityChangeEvent<S>) failing.get(type);
        return failure != null ? failure : application.getLastChangeEvent(type);
    }

    void memberFailed(Throwable cause) {
        failing.put(LivenessState.class, new OwnEvent<>(cause, LivenessState.BROKEN));
    }

    @Override
    public void onApplicationEvent(AvailabilityChangeEvent<?> event) {
        if (!(event instanceof OwnEvent)) {
            application.onApplicationEvent(event);
        }
        published.put(event.getState().getClass(), event.getState());
    }

    /** The first check ends before Spring Boot declares the application ready. */
    @Override
    public void start() {
        CustomizableThreadFactory threads = new CustomizableThreadFactory("quoin-availability-");
        threads.setDaemon(true);
        // With two threads, a listener that blocks cannot delay the checks.
        ScheduledExecutorService started = Executors.newScheduledThreadPool(2, threads);
        timer = started;
        check();
        for (Runnable task : List.<Runnable>of(this::check, this::publishChanges)) {
            var unused = started.scheduleWithFixedDelay(task, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void check() {
        Optional<String> problem = SafeCaller.call(readiness::get, failure -> Optional.of(failure.toString()));
        // The application's shutdown fails a check that is under way.
        if (!isRunning()) {
            return;
        }
        if (problem.isEmpty()) {
            if (failing.remove(ReadinessState.class) != null) {
                LOG.info("Quoin is ready");
            }
        } else if (failing.put(ReadinessState.class, new OwnEvent<>(problem.get(), ReadinessState.REFUSING_TRAFFIC))
                == null) {
            LOG.warn("the application is not ready until Quoin is: {}", problem.get());
        }
    }

    private void publishChanges() {
        publishChange(LivenessState.class);
        publishChange(ReadinessState.class);
    }

    private <S extends AvailabilityState> void publishChange(Class<S> type) {
        AvailabilityChangeEvent<S> event = current(type);
        if (event != null && isRunning() && !event.getState().equals(published.put(type, event.getState()))) {
            SafeCaller.run(
                    () -> publisher.publishEvent(new OwnEvent<>(event.getSource(), event.getState())),
                    failure -> LOG.warn("a listener has failed on the state {}", event.getState(), failure));
        }
    }

    /** It neither waits nor interrupts, because a listener may be closing the application on the timer's thread. */
    @Override
    public void stop() {
        ScheduledExecutorService running = timer;
        timer = null;
        if (running != null) {
            running.shutdown();
        }
    }

    @Override
    public boolean isRunning() {
        return timer != null;
    }
}
