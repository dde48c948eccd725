package dev.quoin.benchmark;

import com.google.errorprone.annotations.FormatMethod;
import dev.quoin.itests.support.Server;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Throughput over the number of puts that a cluster has served, as an SVG: for each subject, the median of the rounds. */
final class Chart {
    private static final double LEFT = 70;
    private static final double RIGHT = 770;
    private static final double TOP = 40;
    private static final double BOTTOM = 300;

    /** Where the logarithmic axis begins. The first interval is drawn from here. */
    private static final double SERVED_MIN = 3_000;

    /** For each subject: the end of an interval, and the throughput in it in each round. */
    private final Map<Server.Kind, NavigableMap<Long, List<Double>>> curves = new EnumMap<>(Server.Kind.class);

    private final StringBuilder svg = new StringBuilder();
    private long servedMax;
    private double rateMax;

    /** Adds the throughput between the previous number of puts and {@code served}. */
    void add(Server.Kind subject, long served, double perSecond) {
        curves.computeIfAbsent(subject, absent -> new TreeMap<>())
                .computeIfAbsent(served, absent -> new ArrayList<>())
                .add(perSecond);
        servedMax = Math.max(servedMax, served);
        rateMax = Math.max(rateMax, perSecond);
    }

    String svg(String etcdVersion) {
        svg.setLength(0);
        line(
                "<svg xmlns='http://www.w3.org/2000/svg' width='800' height='345' font-family='sans-serif' font-size='13'>");
        line("<rect width='800' height='345' fill='#fff'/>");
        line("<text x='10' y='22' font-weight='bold'>Puts a second of a new cluster, with 300 clients</text>");
        long step = 1_000 * (long) Math.ceil(rateMax / 8_000);
        for (long rate = 0; rate <= rateMax; rate += step) {
            line("<path d='M%.0f %.1fH%.0f' stroke='#ddd'/>", LEFT, y((double) rate), RIGHT);
            line("<text x='%.0f' y='%.1f' text-anchor='end'>%,d</text>", LEFT - 8, y((double) rate) + 4, rate);
        }
        for (long served = 10_000; served <= servedMax; served *= 10) {
            line("<path d='M%.1f %.0fV%.0f' stroke='#ddd'/>", x(served), TOP, BOTTOM);
            line("<text x='%.1f' y='%.0f' text-anchor='middle'>%,d</text>", x(served), BOTTOM + 18, served);
        }
        line("<text x='%.0f' y='337' text-anchor='middle'>puts served</text>", (LEFT + RIGHT) / 2);
        curves.forEach((subject, curve) -> {
            boolean etcd = subject == Server.Kind.ETCD;
            draw(
                    curve,
                    etcd ? "etcd " + etcdVersion : "Quoin",
                    etcd ? RIGHT : RIGHT - 100,
                    etcd ? "#b35806" : "#2166ac");
        });
        line("</svg>");
        return svg.toString();
    }

    private void draw(NavigableMap<Long, List<Double>> curve, String label, double labelX, String colour) {
        StringBuilder path = new StringBuilder();
        for (Map.Entry<Long, List<Double>> interval : curve.entrySet()) {
            double y = y(Comparison.median(interval.getValue().stream()
                    .mapToDouble(Double::doubleValue)
                    .toArray()));
            path.append(path.isEmpty() ? "M" + LEFT + " " : "V");
            path.append(String.format(Locale.ROOT, "%.1fH%.1f", y, x(interval.getKey())));
        }
        line("<path d='%s' fill='none' stroke='%s' stroke-width='2.5'/>", path, colour);
        line("<text x='%.0f' y='22' text-anchor='end' font-weight='bold' fill='%s'>%s</text>", labelX, colour, label);
    }

    private double x(long served) {
        return LEFT + (RIGHT - LEFT) * Math.log(served / SERVED_MIN) / Math.log(servedMax / SERVED_MIN);
    }

    private double y(double perSecond) {
        return BOTTOM - (BOTTOM - TOP) * perSecond / rateMax;
    }

    @FormatMethod
    private void line(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
