package dev.quoin.compat.hardship;

import dev.quoin.itests.support.Server;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;

/** Which member has served which kind of request, and when. Any thread. */
final class Served {

    /** A single success may be luck. */
    private static final int SUCCESSES = 3;

    enum Request {
        PUT,
        GET,
        SERIALIZABLE_GET,
        WATCH,
        LEASE,
        HEALTH
    }

    /** etcd's health check allows one second, which slow disks and distant members exceed. */
    static final Set<Request> ALL_BUT_HEALTH = Set.copyOf(EnumSet.complementOf(EnumSet.of(Request.HEALTH)));

    /** One kind of request at one member. */
    record Cell(Server member, Request request) {}

    /** When the latest successful requests began, in {@link System#nanoTime}. */
    private final Map<Cell, PriorityQueue<Long>> successes = new HashMap<>();

    private final Map<Cell, String> lastErrors = new HashMap<>();

    synchronized void succeeded(Cell cell, long begun) {
        PriorityQueue<Long> latest = successes.computeIfAbsent(cell, key -> new PriorityQueue<>());
        latest.add(begun);
        if (latest.size() > SUCCESSES) {
            latest.remove();
        }
    }

    synchronized void failed(Cell cell, String error) {
        lastErrors.put(cell, error);
    }

    /** Describes the cells in which too few requests that began after a moment have succeeded. */
    synchronized List<String> missing(List<Server> members, Set<Request> requests, long nanos) {
        List<String> missing = new ArrayList<>();
        for (Server member : members) {
            for (Request request : requests) {
                Cell cell = new Cell(member, request);
                PriorityQueue<Long> latest = successes.get(cell);
                if (latest == null || latest.size() < SUCCESSES || latest.element() - nanos < 0) {
                    missing.add(request + " at " + member + ": " + lastErrors.getOrDefault(cell, "no answer"));
                }
            }
        }
        return missing;
    }
}
