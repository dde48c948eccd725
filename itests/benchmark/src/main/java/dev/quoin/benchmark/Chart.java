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

/**
 * Throughput over the number of puts that a cluster has served, as an SVG: for each subject, the median of the rounds. The chart has
 * its own white background, so that it is readable on a dark page too.
 */
final class Chart {
    private static final double LEFT = 80;
    private static final double RIGHT = 690;
    private static final double TOP = 50;
    private static final double BOTTOM = 300;
    private static final int GRID_LINES_MAX = 6;

    /** The least vertical distance between the names of the two curves. */
    private static final double LABEL_HEIGHT = 16;

    /** For each subject: the middle of an interval, and the throughput in that interval in each round. */
    private final Map<Server.Kind, NavigableMap<Double, List<Double>>> curves = new EnumMap<>(Server.Kind.class);

    private final StringBuilder svg = new StringBuilder();
    private long servedMax;
    private double rateMax;

    /** Adds the throughput while the number of served puts rose from {@code from} to {@code to}. */
    void add(Server.Kind subject, long from, long to, double perSecond) {
        curves.computeIfAbsent(subject, absent -> new TreeMap<>())
                .computeIfAbsent((from + to) / 2.0, absent -> new ArrayList<>())
                .add(perSecond);
        servedMax = Math.max(servedMax, to);
        rateMax = Math.max(rateMax, perSecond);
    }

    String svg(String etcdVersion) {
        svg.setLength(0);
        line("<svg xmlns='http://www.w3.org/2000/svg' width='780' height='355' viewBox='0 0 780 355'");
        line("  font-family='sans-serif' font-size='13' fill='#24292f'>");
        line("<rect width='780' height='355' rx='8' fill='#fff'/>");
        line(
                "<text x='%.0f' y='28' font-size='15' font-weight='bold'>%s</text>",
                LEFT, "A new cluster of three members, with mutual TLS and 300 clients");
        drawAxes();
        NavigableMap<Double, Double> etcd = medians(Server.Kind.ETCD);
        NavigableMap<Double, Double> quoin = medians(Server.Kind.QUOIN);
        double etcdEnd = y(etcd.lastEntry().getValue());
        double quoinEnd = y(quoin.lastEntry().getValue());
        double apart = Math.copySign(Math.max(0, LABEL_HEIGHT - Math.abs(etcdEnd - quoinEnd)) / 2, etcdEnd - quoinEnd);
        drawCurve(etcd, "etcd " + etcdVersion, etcdEnd + apart, "#b35806");
        drawCurve(quoin, "Quoin", quoinEnd - apart, "#2166ac");
        line("</svg>");
        return svg.toString();
    }

    private void drawAxes() {
        long rateStep = gridStep(rateMax);
        for (long rate = 0; rate <= rateTop(); rate += rateStep) {
            double y = y((double) rate);
            line("<path d='M%.0f %.1fH%.0f' stroke='%s'/>", LEFT, y, RIGHT, rate == 0 ? "#57606a" : "#e1e4e8");
            line("<text x='%.0f' y='%.1f' text-anchor='end'>%,d</text>", LEFT - 8, y + 4, rate);
        }
        for (long served = 0; served <= servedMax; served += gridStep((double) servedMax)) {
            double x = x((double) served);
            line("<path d='M%.1f %.0fv5' stroke='#57606a'/>", x, BOTTOM);
            line("<text x='%.1f' y='%.0f' text-anchor='middle'>%,d</text>", x, BOTTOM + 20, served);
        }
        line("<text x='%.0f' y='343' text-anchor='middle'>puts served since the start</text>", (LEFT + RIGHT) / 2);
        line(
                "<text transform='translate(20 %.0f) rotate(-90)' text-anchor='middle'>puts a second</text>",
                (TOP + BOTTOM) / 2);
    }

    private void drawCurve(NavigableMap<Double, Double> curve, String label, double labelY, String colour) {
        StringBuilder points = new StringBuilder();
        curve.forEach((served, rate) -> {
            points.append(String.format(Locale.ROOT, " %.1f,%.1f", x(served), y(rate)));
            line("<circle cx='%.1f' cy='%.1f' r='3' fill='%s'/>", x(served), y(rate), colour);
        });
        line("<polyline points='%s' fill='none' stroke='%s' stroke-width='2'/>", points.substring(1), colour);
        line("<text x='%.0f' y='%.1f' font-weight='bold' fill='%s'>%s</text>", RIGHT + 6, labelY + 4, colour, label);
    }

    private NavigableMap<Double, Double> medians(Server.Kind subject) {
        NavigableMap<Double, Double> medians = new TreeMap<>();
        curves.getOrDefault(subject, new TreeMap<>())
                .forEach((served, rounds) -> medians.put(
                        served,
                        Comparison.median(
                                rounds.stream().mapToDouble(Double::doubleValue).toArray())));
        return medians;
    }

    /** The smallest of 1, 2, 5, 10, 20 and so on that divides an axis of this length into few enough parts. */
    private static long gridStep(double length) {
        for (long power = 1; ; power *= 10) {
            for (int digit : List.of(1, 2, 5)) {
                if (length / (digit * power) <= GRID_LINES_MAX) {
                    return digit * power;
                }
            }
        }
    }

    private double rateTop() {
        long step = gridStep(rateMax);
        return step * Math.ceil(rateMax / step);
    }

    private double x(double served) {
        return LEFT + (RIGHT - LEFT) * served / servedMax;
    }

    private double y(double perSecond) {
        return BOTTOM - (BOTTOM - TOP) * perSecond / rateTop();
    }

    @FormatMethod
    private void line(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
