package dev.quoin.profiling;

import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;

/** Stacks with a count and an amount each. The field numbers below are those of pprof's {@code profile.proto}. */
final class Profile {

    /** A line of a method. */
    record Frame(String function, int line) {}

    /** What a value measures, for example {@code cpu} in {@code nanoseconds}. */
    record Measure(String type, String unit) {}

    private record Totals(long count, long amount) {
        Totals plus(Totals other) {
            return new Totals(count + other.count, amount + other.amount);
        }
    }

    private final Measure counted;
    private final Measure measured;
    private final Duration duration;
    private final Map<List<Frame>, Totals> samples = new LinkedHashMap<>();

    Profile(Measure counted, Measure measured, Duration duration) {
        this.counted = counted;
        this.measured = measured;
        this.duration = duration;
    }

    /** Adds to a stack, whose innermost frame comes first. */
    void add(List<Frame> stack, long count, long amount) {
        samples.merge(stack, new Totals(count, amount), Totals::plus);
    }

    /** One line for each stack, largest first: frames from the outermost, joined by semicolons, then the amount. */
    String folded() {
        return samples.entrySet().stream()
                .sorted(Comparator.comparingLong(sample -> -sample.getValue().amount()))
                .map(sample -> fold(sample.getKey()) + " " + sample.getValue().amount() + "\n")
                .collect(Collectors.joining());
    }

    private static String fold(List<Frame> stack) {
        List<String> names = new ArrayList<>();
        for (int i = stack.size() - 1; i >= 0; i--) {
            names.add(stack.get(i).function());
        }
        return String.join(";", names);
    }

    /** The gzipped protobuf that {@code go tool pprof} reads. */
    byte[] pprof() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(bytes)) {
            gzip.write(message(this::writeTo));
        }
        return bytes.toByteArray();
    }

    private void writeTo(CodedOutputStream profile) throws IOException {
        Map<String, Long> strings = new LinkedHashMap<>(Map.of("", 0L));
        Map<Frame, Long> locations = new LinkedHashMap<>();
        Map<String, Long> functions = new LinkedHashMap<>();
        for (Measure measure : List.of(counted, measured)) {
            profile.writeByteArray(1, pair(id(strings, measure.type(), 0), id(strings, measure.unit(), 0)));
        }
        for (Map.Entry<List<Frame>, Totals> entry : samples.entrySet()) {
            profile.writeByteArray(2, message(sample -> {
                for (Frame frame : entry.getKey()) {
                    sample.writeUInt64(1, id(locations, frame, 1));
                }
                sample.writeInt64(2, entry.getValue().count());
                sample.writeInt64(2, entry.getValue().amount());
            }));
        }
        for (Map.Entry<Frame, Long> entry : locations.entrySet()) {
            Frame frame = entry.getKey();
            profile.writeByteArray(4, message(location -> {
                location.writeUInt64(1, entry.getValue());
                location.writeByteArray(4, pair(id(functions, frame.function(), 1), Math.max(frame.line(), 0)));
            }));
        }
        for (Map.Entry<String, Long> function : functions.entrySet()) {
            profile.writeByteArray(5, pair(function.getValue(), id(strings, function.getKey(), 0)));
        }
        for (String text : strings.keySet()) {
            profile.writeString(6, text);
        }
        profile.writeInt64(10, duration.toNanos());
    }

    private static <K> long id(Map<K, Long> table, K key, int first) {
        long next = (long) table.size() + first;
        return table.computeIfAbsent(key, absent -> next);
    }

    /** A message whose fields 1 and 2 are numbers. */
    private static byte[] pair(long first, long second) throws IOException {
        return message(out -> {
            out.writeInt64(1, first);
            out.writeInt64(2, second);
        });
    }

    private static byte[] message(Fields fields) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes, 64);
        fields.writeTo(out);
        out.flush();
        return bytes.toByteArray();
    }

    private interface Fields {
        void writeTo(CodedOutputStream out) throws IOException;
    }
}
