package dev.quoin.v3.watch;

import dev.quoin.api.metrics.Histogram;
import dev.quoin.api.metrics.Meters;

/** How long watch streams take to hand their responses to the transport, under etcd's names. Any thread. */
public final class SendMeters {

    private final Histogram control;
    private final Histogram progress;
    private final Histogram events;
    private final Histogram perEvent;

    public SendMeters(Meters meters) {
        control = histogram(meters, "control_stream_duration", "Time taken to send a create or cancel response.");
        progress = histogram(meters, "progress_duration", "Time taken to send a progress response.");
        events = histogram(meters, "watch_stream_duration", "Time taken to send a response with events.");
        perEvent = histogram(meters, "watch_stream_duration_per_event", "Time taken to send a response, per event.");
    }

    private static Histogram histogram(Meters meters, String name, String help) {
        return meters.histogram(
                "etcd_debugging_server_watch_send_loop_" + name + "_seconds", help, Meters.exponential(0.001, 2, 14));
    }

    void sentControl(long nanos) {
        control.observeNanos(nanos);
    }

    /** A response without events reports progress. */
    void sent(int eventCount, long nanos) {
        if (eventCount == 0) {
            progress.observeNanos(nanos);
        } else {
            events.observeNanos(nanos);
            perEvent.observeNanos(nanos / eventCount);
        }
    }
}
