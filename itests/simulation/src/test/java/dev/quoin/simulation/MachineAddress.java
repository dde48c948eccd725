package dev.quoin.simulation;

import java.util.List;

/** Where a machine is reached: by its name while that resolves, and by the address that it got with its latest move. */
final class MachineAddress {
    private final String name;
    private String scheme = "http";
    private int moves;
    private boolean resolves = true;
    private String certificateName = "";

    MachineAddress(String name) {
        this.name = name;
    }

    String namedUrl() {
        return scheme + "://" + name + ":2380";
    }

    String advertisedUrl() {
        return moves == 0 ? namedUrl() : "http://" + name + "-" + moves + ":2380";
    }

    void changeScheme() {
        scheme = scheme.equals("http") ? "https" : "http";
    }

    void move() {
        moves++;
    }

    void resolves(boolean now) {
        resolves = now;
    }

    /** A member adds a leading zero to its port while another one has its URL. */
    private static List<String> plain(List<String> urls) {
        return urls.stream().map(url -> url.replace(":02380", ":2380")).toList();
    }

    boolean isAt(List<String> spelled) {
        List<String> urls = plain(spelled);
        return (resolves && urls.contains(namedUrl())) || (moves > 0 && urls.contains(advertisedUrl()));
    }

    boolean wasEverAt(List<String> urls) {
        return plain(urls).stream()
                .anyMatch(url -> url.endsWith("://" + name + ":2380") || url.startsWith("http://" + name + "-"));
    }

    /** From now on its requests come with a peer certificate. */
    void certify() {
        certificateName = name;
    }

    String certificateName() {
        return certificateName;
    }
}
