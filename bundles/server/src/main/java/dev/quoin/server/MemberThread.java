package dev.quoin.server;

import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.Member;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.config.MemberParts;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The member's present run, and the next one when its settings change. */
final class MemberThread implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MemberThread.class);

    /** A close takes no longer than an opening may go on and the closing of what was opened. */
    private static final long OPEN_MILLIS_MAX = 5_000;

    private final Member member;
    private final MemberParts parts;
    private final BundleContext context;
    private final Announcements announcements;
    private volatile MemberOptions options;
    private volatile MemberRun run;
    private boolean closed;

    MemberThread(Member member, MemberOptions options, MemberParts parts, BundleContext context) {
        this.member = member;
        this.options = options;
        this.parts = parts;
        this.context = context;
        this.announcements = new Announcements(context);
        this.run = new MemberRun(member, options, parts, announcements, OPEN_MILLIS_MAX);
    }

    void start() {
        run.start(this::startAnew);
    }

    @Nullable
    EtcdServer running() {
        return run.running();
    }

    /** What the member answers while it serves, else {@code absent}. */
    <T> T serving(Function<EtcdServer, ? extends T> answer, T absent) {
        EtcdServer present = running();
        return present == null ? absent : answer.apply(present);
    }

    /** Hands leadership over, and goes on as a follower. */
    void handOver() {
        run.handOver();
    }

    /** The level that a member without a directory would have. */
    CompatibilityLevel expectedLevel() {
        return options.requestedLevel().orElse(CompatibilityLevel.V3_5);
    }

    /** Goes on with other options: as it runs where that is possible, else from its directory anew. */
    synchronized void configure(MemberOptions changed) {
        if (changed.equals(options)) {
            return;
        }
        if (changed.equals(options.adjustedTo(changed))) {
            LOG.info("the configuration changed; the member goes on with it");
            options = changed;
            run.adjust(changed);
            return;
        }
        LOG.info("the configuration changed; restarting the member");
        options = changed;
        restart();
    }

    private synchronized void startAnew() {
        if (!closed) {
            restart();
        }
    }

    private void restart() {
        run.close(NextMember.AT_ONCE);
        run = new MemberRun(member, options, parts, announcements, OPEN_MILLIS_MAX);
        run.start(this::startAnew);
    }

    @Override
    public synchronized void close() {
        closed = true;
        run.close(NextMember.of(context));
    }
}
