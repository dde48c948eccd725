package dev.quoin.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.NoSpaceException;
import dev.quoin.api.env.Disk;
import dev.quoin.env.LocalDisk;
import dev.quoin.env.fixture.ForwardingDisk;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Beside writers that never pause. Time is counted in the batches that come while one is replayed. */
class CatchUpTest {

    private static final int BEHIND = 100;
    private static final int REPLAYED_MAX = 10 * BEHIND;

    private long usable = Long.MAX_VALUE;
    private final Disk disk = new ForwardingDisk(new LocalDisk()) {
        @Override
        public long usableBytes(Path path) {
            return usable;
        }
    };
    private final TeeQueue tee = new TeeQueue(disk, Path.of("never written"), Long.MAX_VALUE);
    private final ProgressReport report = new ProgressReport(progress -> {});
    private double coming;
    private int replayed;
    private int hurried;

    @Test
    void restsAllTheWayWhereThatIsFastEnough() throws Exception {
        catchUp(0.25, 0.05);
        assertThat(hurried).isZero();
        assertThat(report.latest().millisLeft()).isNotNegative();
    }

    @Test
    void endsWhereSeveralBatchesComeDuringTheRestsOfOne() throws Exception {
        catchUp(2, 0.4);
        assertThat(replayed).isBetween(BEHIND, 2 * BEHIND + 5);
        assertThat(hurried).isLessThan(replayed);
    }

    @Test
    void givesUpBeforeAnEngineThatIsSlowerThanTheWritersHasFilledTheDisk() {
        usable = (256L + 50) << 20;
        assertThatThrownBy(() -> catchUp(10, 2)).isInstanceOf(NoSpaceException.class);
        assertThat(report.latest().millisLeft()).as("no end is promised").isEqualTo(-1);
    }

    private void catchUp(double comeWhileUnhurried, double comeWhileHurried) throws BackendException {
        come(BEHIND);
        Backend to = (Backend) Proxy.newProxyInstance(
                Backend.class.getClassLoader(), new Class<?>[] {Backend.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("apply")) {
                        boolean rests = arguments[0] instanceof UnhurriedBatch;
                        assertThat(++replayed).as("batches replayed").isLessThan(REPLAYED_MAX);
                        hurried += rests ? 0 : 1;
                        usable -= 1 << 20;
                        come(rests ? comeWhileUnhurried : comeWhileHurried);
                    }
                    return null;
                });
        report.catchingUp(tee.size());
        new CatchUp(tee, to, new Pace(report, Schedule.NONE, new Room(disk, Path.of(".")), true, () -> {}, tee::size))
                .run();
    }

    private void come(double batches) {
        for (coming += batches; coming >= 1; coming--) {
            WriteBuffer batch = new WriteBuffer();
            batch.put(Bucket.KEY, new byte[1], new byte[1]);
            batch.endTransaction();
            tee.add(batch);
        }
    }
}
