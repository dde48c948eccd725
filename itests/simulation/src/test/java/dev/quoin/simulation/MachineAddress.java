package dev.quoin.simulation;

import java.util.List;

/** Where a machine is reached: by its name while that resolves, and by the address that it got with its latest move. */
final class MachineAddress {
    private final String name;
    private int moves;
    private boolean resolves = true;

    MachineAddress(String name) {
        this.name = name;
    }

    String namedUrl() {
        return "http://" + name + ":2380";
    }

    String advertisedUrl() {
        return moves == 0 ? namedUrl() : "http://" + name + "-" + moves + ":2380";
    }

    void move() {
        moves++;
    }

    void resolves(boolean now) {
        resolves = now;
    }

    boolean isAt(List<String> urls) {
        return (resolves && urls.contains(namedUrl())) || (moves > 0 && urls.contains(advertisedUrl()));
    }

    boolean wasEverAt(List<String> urls) {
        return urls.stream().anyMatch(url -> url.equals(namedUrl()) || url.startsWith("http://" + name + "-"));
    }
}
