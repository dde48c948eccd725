package dev.quoin.console;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Some series of one page of {@code /metrics}, in Prometheus' text format. */
final class Scrape {

    private record Sample(String labels, double value) {
        Optional<String> label(String name) {
            int start = Math.max(labels.indexOf("{" + name + "=\""), labels.indexOf("," + name + "=\""));
            int from = start + name.length() + 3;
            int to = start < 0 ? -1 : labels.indexOf('"', from);
            return to < 0 ? Optional.empty() : Optional.of(labels.substring(from, to));
        }
    }

    private final Map<String, List<Sample>> samples = new HashMap<>();

    /** Keeps the samples with these names, if their values are finite numbers. */
    Scrape(String page, Set<String> names) {
        page.lines().forEach(line -> {
            int space = line.lastIndexOf(' ');
            int brace = line.indexOf('{');
            int end = brace < 0 ? space : Math.min(brace, space);
            if (end > 0 && names.contains(line.substring(0, end))) {
                double value = number(line.substring(space + 1));
                if (Double.isFinite(value)) {
                    samples.computeIfAbsent(line.substring(0, end), name -> new ArrayList<>())
                            .add(new Sample(line.substring(end, space), value));
                }
            }
        });
    }

    /** The sum of a name's samples; null if it has none. */
    @Nullable
    Double total(String name) {
        return samples.containsKey(name)
                ? named(name).stream().mapToDouble(Sample::value).sum()
                : null;
    }

    /** The value of the sample with this label; null if there is none. */
    @Nullable
    Double value(String name, String label, String text) {
        return named(name).stream()
                .filter(sample -> sample.label(label).filter(text::equals).isPresent())
                .map(Sample::value)
                .findFirst()
                .orElse(null);
    }

    /** A label of the first sample that is not 0, as in {@code etcd_server_version}. */
    Optional<String> label(String name, String label) {
        return named(name).stream()
                .filter(sample -> sample.value() != 0)
                .findFirst()
                .flatMap(sample -> sample.label(label));
    }

    /** A histogram's cumulative counts by upper bound, summed over its other labels. */
    NavigableMap<Double, Double> buckets(String histogram) {
        NavigableMap<Double, Double> counts = new TreeMap<>();
        for (Sample sample : named(histogram + "_bucket")) {
            sample.label("le").ifPresent(bound -> counts.merge(number(bound), sample.value(), Double::sum));
        }
        return counts;
    }

    private List<Sample> named(String name) {
        return samples.getOrDefault(name, List.of());
    }

    private static double number(String text) {
        try {
            return text.equals("+Inf") ? Double.POSITIVE_INFINITY : Double.parseDouble(text);
        } catch (NumberFormatException e) {
            return Double.NaN;
        }
    }
}
