package dev.quoin.mvcc.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaseScheduleTest {

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7, 200})
    void givesOutLeasesByTimeAndThenByIdAsASortedMapDoes(int leases) {
        Random random = new Random(leases);
        LeaseSchedule schedule = new LeaseSchedule();
        List<LeaseSchedule.Entry> entries =
                LongStream.range(0, leases).mapToObj(LeaseSchedule.Entry::new).toList();
        Map<Long, Long> times = new TreeMap<>();
        for (int step = 0; step < 10_000; step++) {
            int id = random.nextInt(leases);
            long micros = random.nextInt(50);
            int action = random.nextInt(1_000);
            if (action == 0) {
                schedule.clear();
                times.clear();
            } else if (action < 600) {
                schedule.enter(entries.get(id), micros);
                times.put((long) id, micros);
            } else if (action < 800) {
                schedule.remove(entries.get(id));
                times.remove((long) id);
            } else {
                var first = times.entrySet().stream()
                        .filter(entry -> entry.getValue() <= micros)
                        .min(Map.Entry.<Long, Long>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
                        .map(Map.Entry::getKey);
                assertThat(schedule.takeDue(micros)).as("step %d", step).isEqualTo(first.orElse(null));
                first.ifPresent(times::remove);
            }
            assertThat(schedule.size()).isEqualTo(times.size());
        }
    }
}
