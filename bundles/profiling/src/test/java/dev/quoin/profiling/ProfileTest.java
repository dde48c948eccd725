package dev.quoin.profiling;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.quoin.profiling.Profile.Frame;
import dev.quoin.profiling.Profile.Measure;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ProfileTest {
    private final Profile profile =
            new Profile(new Measure("samples", "count"), new Measure("cpu", "nanoseconds"), Duration.ofSeconds(3));

    @BeforeEach
    void addSamples() {
        profile.add(List.of(new Frame("Log.sync", 12), new Frame("Loop.run", 7)), 1, 10);
        profile.add(List.of(new Frame("Native.write", -2), new Frame("Loop.run", 9)), 1, 25);
        profile.add(List.of(new Frame("Log.sync", 12), new Frame("Loop.run", 7)), 2, 5);
    }

    @Test
    void foldsEqualStacksFromTheOutermostFrameWithTheLargestFirst() {
        assertThat(profile.folded()).isEqualTo("Loop.run;Native.write 25\nLoop.run;Log.sync 15\n");
    }

    /** Follows the references of {@code profile.proto} as {@code go tool pprof} does. */
    @Test
    void writesSamplesWhoseLocationsFunctionsAndStringsResolve() throws IOException {
        UnknownFieldSet read =
                UnknownFieldSet.parseFrom(new GZIPInputStream(new ByteArrayInputStream(profile.pprof())));
        List<String> strings = read.getField(6).getLengthDelimitedList().stream()
                .map(ByteString::toStringUtf8)
                .toList();
        Map<Long, String> functions = new HashMap<>();
        for (UnknownFieldSet function : messages(read, 5)) {
            functions.put(number(function, 1), strings.get((int) number(function, 2)));
        }
        Map<Long, String> locations = new HashMap<>();
        for (UnknownFieldSet location : messages(read, 4)) {
            UnknownFieldSet line = messages(location, 4).get(0);
            locations.put(number(location, 1), functions.get(number(line, 1)) + ":" + number(line, 2));
        }

        assertThat(strings.get(0)).isEmpty();
        assertThat(functions).hasSize(3).doesNotContainKey(0L);
        assertThat(locations).doesNotContainKey(0L);
        assertThat(messages(read, 1))
                .map(type -> strings.get((int) number(type, 1)) + "/" + strings.get((int) number(type, 2)))
                .containsExactly("samples/count", "cpu/nanoseconds");
        assertThat(messages(read, 2))
                .map(sample -> sample.getField(1).getVarintList().stream()
                                .map(locations::get)
                                .toList() + " " + sample.getField(2).getVarintList())
                .containsExactly("[Log.sync:12, Loop.run:7] [3, 15]", "[Native.write:0, Loop.run:9] [1, 25]");
        assertThat(number(read, 10)).isEqualTo(3_000_000_000L);
    }

    @Test
    void theHeapProfileReadsTheHistogramOfThisJvm() throws IOException {
        assertThat(Snapshots.heap(false).folded())
                .containsPattern("(?m)^dev.quoin.profiling.Profile\\$Frame [1-9]\\d+$");
    }

    private static List<UnknownFieldSet> messages(UnknownFieldSet parent, int field) throws IOException {
        List<UnknownFieldSet> messages = new ArrayList<>();
        for (ByteString bytes : parent.getField(field).getLengthDelimitedList()) {
            messages.add(UnknownFieldSet.parseFrom(bytes));
        }
        return messages;
    }

    private static long number(UnknownFieldSet message, int field) {
        return message.getField(field).getVarintList().get(0);
    }
}
