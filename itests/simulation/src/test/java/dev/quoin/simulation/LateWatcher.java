package dev.quoin.simulation;

import com.google.protobuf.ByteString;
import dev.quoin.api.mvcc.DuplicateWatchIdException;
import dev.quoin.api.mvcc.EmptyWatchRangeException;
import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.api.mvcc.WatchListener;
import dev.quoin.api.mvcc.WatchSpec;
import dev.quoin.api.mvcc.WatchStream;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.mvccpb.Event;
import dev.quoin.server.OpenedMember;
import java.util.Random;

/**
 * Again and again watches all keys from the first revision on any member, and asks for progress at once. Every event, or the
 * cancellation if that revision is compacted, must come before the answer.
 */
final class LateWatcher {

    private static final int PAUSE_MILLIS_MAX = 3_000;

    private final World world;
    private final Random random;

    LateWatcher(World world, Random random) {
        this.world = world;
        this.random = random;
    }

    void start() {
        world.scheduler().afterMillis(1 + random.nextInt(PAUSE_MILLIS_MAX), () -> {
            Machine machine = world.anyInService(random);
            MemberProcess process = machine.process();
            if (process != null) {
                world.scheduler().at(world.scheduler().now(), process, () -> {
                    if (machine.member() != null) {
                        watch(machine.member(), process);
                    }
                });
            }
            if (!world.peace()) {
                start();
            }
        });
    }

    private void watch(OpenedMember member, MemberProcess process) {
        try {
            WatchStream stream = member.watches().open(new Listener(), () -> {});
            ByteString all = ByteString.copyFrom(new byte[] {0});
            stream.create(new WatchSpec(0, all, ByteString.EMPTY, 1, false, false, false));
            stream.requestProgress(-1);
            world.scheduler().at(world.scheduler().now() + 1_000_000L * PAUSE_MILLIS_MAX, process, stream::close);
        } catch (MemberException e) {
            return; // it does not serve; the next one may
        } catch (DuplicateWatchIdException | EmptyWatchRangeException e) {
            throw new AssertionError(e);
        }
    }

    private final class Listener implements WatchListener {
        private long last = 1;
        private boolean canceled;

        @Override
        public boolean offer(long watchId, WatchEvents events) {
            for (Event event : events.events()) {
                last = event.getKv().getModRevision();
            }
            if (events.events().isEmpty() && canceled) {
                world.tally().count(Fault.COMPACTED_BEFORE_PROGRESS);
            } else if (events.events().isEmpty() && events.revision() != last) {
                throw Violation.PROGRESS.found(
                        "a late watcher got progress " + events.revision() + " after revision " + last);
            }
            return true;
        }

        @Override
        public void compacted(long watchId, long compactRevision) {
            canceled = true;
        }
    }
}
