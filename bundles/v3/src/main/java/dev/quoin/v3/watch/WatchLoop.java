package dev.quoin.v3.watch;

import dev.quoin.calls.stream.Pace;
import dev.quoin.v3.call.EventLoop;
import dev.quoin.v3.call.LeaderMonitor;

/** What the watch streams of one event loop share. Used on that loop only. */
public final class WatchLoop {

    final EventLoop loop;
    final LeaderMonitor leader;
    final SendMeters meters;
    final Frames frames = new Frames();
    final Pace pace = new Pace(System::nanoTime);

    public WatchLoop(EventLoop loop, LeaderMonitor leader, SendMeters meters) {
        this.meters = meters;
        this.loop = loop;
        this.leader = leader;
    }
}
