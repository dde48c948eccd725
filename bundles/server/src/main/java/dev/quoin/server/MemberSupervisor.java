package dev.quoin.server;

import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.api.providers.DeployedProviders;
import dev.quoin.api.server.Ready;
import dev.quoin.api.status.Problem;
import dev.quoin.api.status.Problem.Code;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.server.admission.ClusterSearch;
import dev.quoin.server.admission.ObsoleteData;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.bootstrap.KeptIndex;
import dev.quoin.server.bootstrap.ListedPlace;
import dev.quoin.server.bootstrap.ProvidersMissingException;
import dev.quoin.server.bootstrap.StartRollback;
import dev.quoin.server.config.ListedEntry;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.membership.EtcdRelease;
import dev.quoin.server.providers.ProviderRun;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.ServiceFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life cycle of the {@link EtcdServer}: starts it off the framework's threads, restarts it when a setting requires that,
 * and stops it after a fatal error. Starts and stops run in order on one executor; only {@link #close} stops the server on
 * its caller's thread, while the services that it needs are still there.
 *
 * <p>The monitor guards the state and is held only for moments, because the server's own threads take it.
 */
final class MemberSupervisor {

    private static final Logger LOG = LoggerFactory.getLogger(MemberSupervisor.class);
    private static final String SEARCHING = "looking for its cluster";
    private static final long POLL_MILLIS = 50;

    /** In a container a failed start is retried: another setting or bundle may have removed its cause. */
    private static final long RETRY_MILLIS = 10_000;

    /** Held from opening the data directory until it is closed: a slow start may outlast its supervisor. */
    private static final Semaphore DIRECTORY = new Semaphore(1);

    private enum State {
        /** A start is queued, and will read the newest options. */
        QUEUED,
        STARTING,
        RUNNING,
        FAILED,
        CLOSED
    }

    private final MemberStatus status;

    private final MemberDependencies dependencies;
    private final FrameworkNotifier notifier;
    private final StartConditions conditions;
    private final ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1, task -> {
        Thread thread = new Thread(task, "quoin-member");
        thread.setDaemon(true);
        return thread;
    });

    /** One thread stops the server, and others wait until it has. Taken before the monitor. */
    private final Object stopLock = new Object();

    private State state = State.QUEUED;
    private @Nullable Run current;
    private volatile MemberOptions options;
    private volatile @Nullable EtcdServer server;
    private volatile @Nullable ServiceFactory<Ready> ready;

    MemberSupervisor(
            MemberOptions options,
            MemberDependencies dependencies,
            FrameworkNotifier notifier,
            StartConditions conditions) {
        this.status = new MemberStatus(options);
        this.options = options;
        this.dependencies = dependencies;
        this.notifier = notifier;
        this.conditions = conditions;
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    MemberStatus status() {
        return status;
    }

    /** @param service registered while the member serves */
    void start(ServiceFactory<Ready> service) {
        ready = service;
        submit(this::open, 0);
    }

    /** Applies new options to the running server where that is possible, and restarts it otherwise. */
    synchronized void configure(MemberOptions changed) {
        if (changed.equals(options)) {
            return;
        }
        boolean live = changed.equals(options.adjustedTo(changed));
        LOG.info(live ? "applied the changed configuration" : "the configuration changed; restarting the member");
        options = changed;
        if (!live) {
            restart();
        } else if (server != null) {
            server.adjust(changed);
        }
    }

    /** Transfers leadership, and continues as a follower. */
    void transferLeadership() {
        EtcdServer running = server;
        if (running != null) {
            ServerLifecycle.transferLeadership(running);
        }
    }

    /**
     * Stops the server for good.
     *
     * @param startMillisMax how long to wait for a start that is under way; a slower one closes what it has opened itself
     */
    void close(NextMember next, long startMillisMax) {
        synchronized (this) {
            state = State.CLOSED;
            status.step(null);
            executor.shutdown();
        }
        try {
            if (!executor.awaitTermination(startMillisMax, TimeUnit.MILLISECONDS)) {
                LOG.warn("the member is still starting or stopping; it will close its files when that is over");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        stop(next);
    }

    private synchronized void restart() {
        if (state != State.CLOSED && state != State.QUEUED) {
            state = State.QUEUED;
            status.step(Code.STARTING.with("restarting"));
            submit(this::stopAndOpen, 0);
        }
    }

    private void stopAndOpen() {
        synchronized (this) {
            if (state == State.CLOSED) {
                return;
            }
        }
        stop(NextMember.AT_ONCE);
        open();
    }

    private synchronized void submit(Runnable task, long delayMillis) {
        if (state == State.CLOSED) {
            return;
        }
        Runnable reported = () -> {
            SafeCaller.run(task::run, e -> {
                LOG.error("failed to start or stop the member", e);
                notifier.failed(e.toString());
            });
        };
        Future<?> unused = executor.schedule(reported, delayMillis, TimeUnit.MILLISECONDS);
    }

    private void open() {
        Run run;
        synchronized (this) {
            if (state == State.CLOSED) {
                return;
            }
            state = State.STARTING;
            run = new Run(options);
            current = run;
        }
        run.step("waiting for all bundles to start");
        // A force cannot be undone, so a port in use must refuse the start before it.
        boolean forces = run.startOptions.cluster().forceNewCluster();
        if (!run.awaitProviders() || (forces && !awaitPorts(run)) || !awaitDirectory(run)) {
            return;
        }
        EtcdServer opened = SafeCaller.<@Nullable EtcdServer, RuntimeException>call(run::open, failure -> {
            try {
                run.rollback.run();
            } finally {
                DIRECTORY.release();
            }
            run.notOpened(failure);
            return null;
        });
        if (opened == null) {
            return;
        }
        notifier.opened();
        if (!awaitPorts(run) || !run.serve(opened)) {
            stop(opened, NextMember.NONE, run.rollback);
        } else {
            submit(conditions::reportUnstartedEndpoint, UnstartedEndpoint.PATIENCE_MILLIS);
        }
    }

    private boolean awaitPorts(Run run) {
        run.step("waiting for the ports to open");
        return conditions.await(ServiceRoles.PORTS_OPEN, () -> run.is(State.STARTING));
    }

    private static boolean awaitDirectory(Run run) {
        try {
            while (run.is(State.STARTING)) {
                if (DIRECTORY.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                    return true;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    private void stop(NextMember next) {
        synchronized (stopLock) {
            EtcdServer stopped;
            Run run;
            synchronized (this) {
                stopped = server;
                run = current;
                server = null;
                status.stopping();
            }
            if (stopped != null && run != null) {
                run.withdraw.run();
                stop(stopped, run.follower(next), () -> run.closed(stopped));
                status.closed();
            }
        }
    }

    /** @param closed runs before another member may open the directory */
    private static void stop(EtcdServer stopped, NextMember next, Runnable closed) {
        try {
            ServerLifecycle.transferLeadership(stopped);
            stopped.close(next);
            closed.run();
            LOG.info("closed etcd server");
        } finally {
            DIRECTORY.release();
        }
    }

    /** One start of the server. What a server reports after its run is over is ignored. */
    private final class Run implements MemberEvents.Observer {
        private final MemberOptions startOptions;
        private volatile @Nullable KeptIndex index;
        private volatile @Nullable ProviderRun providers;
        private volatile long openedIndex;
        private volatile Runnable withdraw = () -> {};
        private volatile Runnable rollback = () -> {};

        Run(MemberOptions startOptions) {
            this.startOptions = startOptions;
        }

        boolean is(State expected) {
            synchronized (MemberSupervisor.this) {
                return current == this && state == expected;
            }
        }

        void step(String waitingFor) {
            step(Code.STARTING.with(waitingFor));
        }

        private void step(Problem waitingFor) {
            synchronized (MemberSupervisor.this) {
                if (is(State.STARTING)) {
                    status.step(waitingFor);
                }
            }
        }

        boolean awaitProviders() {
            try {
                return conditions.awaitProviders(
                        startOptions.directory(), this::deployedProviders, () -> is(State.STARTING), this::step);
            } catch (IOException e) {
                notOpened(e);
                return false;
            }
        }

        private String deployedProviders() {
            DeployedProviders deployed = dependencies.discovery().deployedProviders();
            return deployed == null ? "" : deployed.awaited();
        }

        /** Returns the place of a member with {@code --members} and without data, for as long as it takes to find; else null. */
        private @Nullable ListedPlace search() throws IOException, BootException {
            ClusterSearch search =
                    ServerLifecycle.prepare(startOptions, dependencies).orElse(null);
            status.searches(search);
            if (search == null) {
                return null;
            }
            status.identified(status.release(), "");
            Consumer<String> progress = reason -> step(Code.SEARCHING.with(SEARCHING + ": " + reason));
            progress.accept(search.waitingFor());
            return search.await(() -> !is(State.STARTING), progress);
        }

        EtcdServer open() throws IOException, BootException {
            ProviderRun present = conditions.providers().begin(startOptions.directory(), dependencies.logs());
            providers = present;
            step("reading the data directory");
            present.checkFiles(dependencies);
            ListedPlace found = search();
            rollback = StartRollback.before(startOptions, dependencies)::run;
            if (!dependencies.logs().exists(startOptions.directory().wal())) {
                boolean searches =
                        found != null || dependencies.discovery().joinSettings().isSet();
                step(
                        searches
                                ? Code.JOINING.with(SEARCHING)
                                : Code.BOOTSTRAPPING.with("bootstrapping the cluster, or joining it"));
                status.identified(status.release(), "");
            }
            KeptIndex kept = new KeptIndex(dependencies.keyValues(), startOptions.directory(), dependencies.disk());
            index = kept;
            EtcdServer opened = ServerLifecycle.open(
                    startOptions,
                    dependencies.with(kept, present.logs()),
                    this,
                    () -> !is(State.STARTING),
                    found,
                    present::checkRepairAllowed);
            try {
                openedIndex = ConsistentIndex.read(opened.state().store());
                present.opened(opened.state().holdings(openedIndex));
                ListedEntry.record(startOptions);
                step("comparing its data with the other members");
                opened.checkData();
                dependencies.filters().expectDeclared();
                dependencies.authenticators().expectDeclared();
                return opened;
            } catch (IOException | BootException | RuntimeException | LinkageError e) {
                kept.discard();
                opened.close();
                throw e;
            }
        }

        /** Starts the opened server; false if this run has been canceled. */
        boolean serve(EtcdServer opened) {
            synchronized (MemberSupervisor.this) {
                if (!is(State.STARTING)) {
                    return false;
                }
                state = State.RUNNING;
                server = opened;
                status.started(opened);
                opened.start();
                if (!Objects.equals(startOptions, options)) {
                    opened.adjust(options);
                }
                return true;
            }
        }

        /** Returns for whom this run may leave its files open. */
        NextMember follower(NextMember next) {
            if (index == null) {
                return NextMember.NONE;
            }
            boolean mayLeaveOpen = Objects.requireNonNull(providers).mayLeaveOpen();
            return next == NextMember.AT_ONCE && !mayLeaveOpen ? NextMember.PERHAPS : next;
        }

        void closed(EtcdServer stopped) {
            if (index != null) {
                SafeCaller.run(
                        () -> Objects.requireNonNull(providers)
                                .closed(stopped.state().holdings(openedIndex)),
                        e -> LOG.warn("a provider does not tell its revision", e));
            }
        }

        void notOpened(Throwable failure) {
            if (failure instanceof ObsoleteData.FoundException || failure instanceof ProvidersMissingException) {
                restartIf(State.STARTING);
                return;
            }
            notifier.notOpened(failure, !is(State.STARTING));
            if (fail()) {
                submit(() -> restartIf(State.FAILED), RETRY_MILLIS);
            }
        }

        @Override
        public void identified(EtcdRelease release, String clusterVersion) {
            status.identified(release, clusterVersion);
        }

        @Override
        public void ready() {
            // Registering runs other bundles' listeners, which must not hold up the apply thread.
            submit(this::announce, 0);
        }

        @Override
        public void apart() {
            submit(() -> withdraw.run(), 0);
        }

        @Override
        public void removed(String reason) {
            submit(() -> notifier.removed(reason), 0);
        }

        private void announce() {
            if (!is(State.RUNNING)) {
                return;
            }
            withdraw = notifier.serves(Objects.requireNonNull(ready));
            if (is(State.CLOSED)) {
                // A close that has not waited for the listeners may have missed the registration.
                withdraw.run();
            }
        }

        @Override
        public void fatal(Throwable cause) {
            // An entry may be half applied: the index in memory is not what the store holds.
            KeptIndex kept = index;
            index = null;
            if (kept != null) {
                // The cause may be a damaged record, which only a start that reads all records repairs.
                kept.discard();
            }
            synchronized (MemberSupervisor.this) {
                if (!fail()) {
                    return;
                }
                submit(() -> stop(NextMember.NONE), 0);
            }
            String reason = FatalText.of(cause);
            if (cause instanceof MemberEvents.RemovedException) {
                LOG.warn("the member stops: {}", reason);
                notifier.retired(reason);
            } else {
                LOG.atError().setCause(cause).log("the member stops: " + reason);
                notifier.failed(reason);
            }
        }

        @Override
        public void restartRequired() {
            if (restartIf(State.RUNNING)) {
                LOG.info("found a database to import; restarting the member");
            }
        }

        @Override
        public void reopen() {
            // Without an index, nothing is left open for the next run.
            index = null;
            restartIf(State.RUNNING);
        }

        private boolean restartIf(State expected) {
            synchronized (MemberSupervisor.this) {
                boolean due = is(expected);
                if (due) {
                    restart();
                }
                return due;
            }
        }

        /** Marks this run as failed; false if it had already ended. */
        private boolean fail() {
            synchronized (MemberSupervisor.this) {
                boolean active = is(State.STARTING) || is(State.RUNNING);
                if (active) {
                    state = State.FAILED;
                    status.step(null);
                    status.stopping();
                }
                return active;
            }
        }
    }
}
