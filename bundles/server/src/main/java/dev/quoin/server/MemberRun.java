package dev.quoin.server;

import dev.quoin.api.server.Member;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.bootstrap.KeptIndex;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.config.MemberParts;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of the member: opens it off the framework's threads, says when it serves, and closes it for good. Where it cannot
 * go on it says so to the log and to whoever launched the framework, and stays closed: its files are left as they are.
 *
 * <p>A run that is closed while it opens may outlast its close. The next one waits for it: two must never have one
 * directory open.
 */
final class MemberRun implements MemberEvents.Observer, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MemberRun.class);
    private static final long TURN_POLL_MILLIS = 50;

    /** As long as whoever mends a setting or a bundle is ready to wait. */
    private static final long RETRY_MILLIS = 10_000;

    /** Held from before the directory is opened until everything is closed. */
    private static final Semaphore TURN = new Semaphore(1);

    private final Member member;
    private final MemberParts parts;
    private final Announcements announcements;
    private final long openMillisMax;
    private final CountDownLatch opened = new CountDownLatch(1);

    /** One closes, others wait until that is done. Taken before {@link #state}. */
    private final Object closer = new Object();

    /** Guards what follows, and is held only for moments: the member's own threads take it. */
    private final Object state = new Object();

    private volatile @Nullable EtcdServer running;
    private @Nullable Runnable withdrawal;
    private volatile @Nullable KeptIndex index;
    private volatile boolean closing;
    private volatile MemberOptions options;
    private volatile @Nullable Runnable startsAnew;

    /**
     * @param announcements the same for every run of one member
     * @param openMillisMax how long a close waits for an opening that goes on
     */
    MemberRun(
            Member member, MemberOptions options, MemberParts parts, Announcements announcements, long openMillisMax) {
        this.member = member;
        this.options = options;
        this.parts = parts;
        this.announcements = announcements;
        this.openMillisMax = openMillisMax;
    }

    /**
     * Begins.
     *
     * @param whoStartsAnew run where the member is to be closed and opened anew; on a thread of its own, once
     */
    void start(Runnable whoStartsAnew) {
        startsAnew = whoStartsAnew;
        start();
    }

    void start() {
        Thread thread = new Thread(this::open, "quoin-member");
        thread.setDaemon(true);
        thread.start();
    }

    @Nullable
    EtcdServer running() {
        return running;
    }

    /** Takes the settings that may change while the member runs. */
    void adjust(MemberOptions changed) {
        synchronized (state) {
            options = changed;
            if (running != null) {
                running.adjust(changed);
            }
        }
    }

    @Override
    public void ready() {
        synchronized (state) {
            if (!closing && withdrawal == null) {
                withdrawal = announcements.serves(member);
            }
        }
    }

    @Override
    public void fatal(Throwable cause) {
        // An entry may be applied by half, and what is in memory is not what the store holds.
        index = null;
        if (closing) {
            return;
        }
        if (cause instanceof MemberEvents.RemovedException) {
            LOG.warn("the member stops: {}", cause.getMessage());
            announcements.retired(String.valueOf(cause.getMessage()));
        } else {
            LOG.atError().setCause(cause).log("the member stops: " + cause.getMessage());
            announcements.failed(String.valueOf(cause.getMessage()));
        }
        Thread stopper = new Thread(this::close, "quoin-member-stop");
        stopper.setDaemon(true);
        stopper.start();
    }

    /** The directory has something that is taken over when it is opened. */
    @Override
    public void startAnew() {
        LOG.info("there is a database to take over; restarting the member");
        closeAndStartAnew();
    }

    private void closeAndStartAnew() {
        Runnable once = startsAnew;
        if (closing || once == null) {
            return;
        }
        startsAnew = null;
        Thread thread = new Thread(once, "quoin-member-anew");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() {
        close(NextMember.NONE);
    }

    /** Closes it, and leaves to the next member of this process what spares that one work. */
    void close(NextMember next) {
        synchronized (state) {
            closing = true;
            state.notifyAll();
        }
        try {
            if (!opened.await(openMillisMax, TimeUnit.MILLISECONDS)) {
                LOG.warn("the member is still being opened; its files are left to the thread that opens them");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        synchronized (closer) {
            closeWhatRuns(next);
        }
    }

    /** Not under {@link #state}: a lane that is about to say it is ready would wait for it, and this for the lane. */
    private void closeWhatRuns(NextMember next) {
        Runnable withdraw;
        EtcdServer stopped;
        synchronized (state) {
            withdraw = withdrawal;
            withdrawal = null;
            stopped = running;
            running = null;
        }
        if (withdraw != null) {
            withdraw.run();
        }
        if (stopped != null) {
            end(stopped, next);
        }
    }

    /** Hands leadership over, and goes on as a follower. */
    void handOver() {
        EtcdServer serving = running;
        if (serving != null) {
            handOver(serving);
        }
    }

    private void end(EtcdServer stopped, NextMember next) {
        try {
            handOver(stopped);
            KeptIndex kept = next == NextMember.NONE ? null : index;
            stopped.close(kept, kept != null && next == NextMember.AT_ONCE);
            LOG.info("closed etcd server");
        } finally {
            TURN.release();
        }
    }

    /** What Raft gives up after an election time-out need not be waited for much longer. */
    private static void handOver(EtcdServer stopped) {
        CountDownLatch done = new CountDownLatch(1);
        stopped.handOver(done::countDown);
        try {
            if (!done.await(stopped.handOverMillisMax(), TimeUnit.MILLISECONDS)) {
                LOG.warn("leadership transfer failed: no other member has taken over");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void open() {
        boolean failed = false;
        try {
            failed = awaitTurn() && !openInTurn();
        } finally {
            opened.countDown();
        }
        if (failed) {
            tryAgain();
        }
    }

    /** A container goes on without its member: another setting or bundle may have mended what kept this one from opening. */
    private void tryAgain() {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS);
        synchronized (state) {
            try {
                for (long left = RETRY_MILLIS; left > 0 && !closing; left = millisUntil(end)) {
                    state.wait(left);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
        closeAndStartAnew();
    }

    private static long millisUntil(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos - System.nanoTime());
    }

    /** Whether the directory is free for this run; false if it was closed before. */
    private boolean awaitTurn() {
        try {
            while (!closing) {
                if (TURN.tryAcquire(TURN_POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                    return true;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    /** Whether it could be opened. */
    private boolean openInTurn() {
        EtcdServer started;
        MemberOptions opening = options;
        try {
            KeptIndex kept = new KeptIndex(parts.keyValues(), opening.directory(), parts.disk());
            index = kept;
            started = checked(new MemberOpening(opening, parts.with(kept), this).open(() -> closing));
        } catch (BootException | IOException | RuntimeException | LinkageError e) {
            // The last of them: a part that was replaced while the process runs does not fit the others.
            TURN.release();
            announcements.notOpened(e, closing);
            return false;
        }
        announcements.opened();
        boolean serve;
        synchronized (state) {
            serve = !closing;
            if (serve) {
                running = started;
                started.start();
                if (!Objects.equals(opening, options)) {
                    started.adjust(options);
                }
            }
        }
        if (!serve) {
            end(started, NextMember.NONE);
        }
        return true;
    }

    private static EtcdServer checked(EtcdServer opened) throws IOException, BootException {
        try {
            opened.checkData();
            return opened;
        } catch (IOException | BootException | RuntimeException e) {
            opened.close();
            throw e;
        }
    }
}
