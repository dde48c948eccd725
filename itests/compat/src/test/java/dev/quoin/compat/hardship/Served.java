package dev.quoin.compat.hardship;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.IntUnaryOperator;

/** Which member has served which kind of request, and when. Any thread. */
final class Served {

    /** A single success may be luck. */
    private static final int SUCCESSES = 3;

    /** The table shows a kind by its first letter. */
    enum Request {
        PUT,
        GET,
        SERIALIZABLE_GET,
        WATCH,
        LEASE,
        HEALTH
    }

    /** One kind of request at one member. */
    record Cell(int member, Request request) {}

    static final List<Cell> ALL = cells();

    private final IntUnaryOperator positions;

    /** When the latest successful requests began, in {@link System#nanoTime}. */
    private final Map<Cell, PriorityQueue<Long>> successes = new HashMap<>();

    private final Map<Cell, String> lastErrors = new HashMap<>();

    /** Successes are recorded by a fixed number of the member, and reported by its present position in its {@link Side}. */
    Served(IntUnaryOperator positions) {
        this.positions = positions;
    }

    private Cell reported(Cell cell) {
        return new Cell(positions.applyAsInt(cell.member()), cell.request());
    }

    private static List<Cell> cells() {
        List<Cell> cells = new ArrayList<>();
        for (int member = 0; member < Side.MEMBERS; member++) {
            for (Request request : Request.values()) {
                cells.add(new Cell(member, request));
            }
        }
        return List.copyOf(cells);
    }

    synchronized void succeeded(Cell cell, long begun) {
        PriorityQueue<Long> latest = successes.computeIfAbsent(cell, key -> new PriorityQueue<>());
        latest.add(begun);
        if (latest.size() > SUCCESSES) {
            latest.remove();
        }
    }

    synchronized void failed(Cell cell, String error) {
        lastErrors.put(reported(cell), error);
    }

    synchronized String lastError(Cell cell) {
        return lastErrors.getOrDefault(cell, "no answer");
    }

    /** The cells in which enough requests that began after a moment have succeeded. */
    synchronized Set<Cell> since(long nanos) {
        Set<Cell> cells = new HashSet<>();
        successes.forEach((cell, latest) -> {
            if (latest.size() == SUCCESSES && latest.element() - nanos >= 0) {
                cells.add(reported(cell));
            }
        });
        return cells;
    }

    /** Such as {@code PGSWLH PGSWLH --S---}. */
    static String format(Set<Cell> cells) {
        StringBuilder text = new StringBuilder();
        for (Cell cell : ALL) {
            text.append(cell.request() == Request.PUT ? " " : "");
            text.append(cells.contains(cell) ? cell.request().name().charAt(0) : '-');
        }
        return text.substring(1);
    }
}
