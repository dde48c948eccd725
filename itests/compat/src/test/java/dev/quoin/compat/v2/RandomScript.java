package dev.quoin.compat.v2;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Seeded requests in the format of the scripts, on few keys so that they collide. */
final class RandomScript {

    private static final List<String> NAMES = List.of("a", "ab", "b", "_h", "%C3%A4");
    private static final List<String> VALUES = List.of("x", "y", "%3C%22%0A", "%FF");

    private final Random random;
    private final String root;

    RandomScript(long seed) {
        this.random = new Random(seed);
        this.root = "/v2/keys/seed" + seed;
    }

    List<String> lines(int count) {
        List<String> lines = new ArrayList<>(List.of("PUT " + root + " dir=true"));
        List<String> watched = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            if (random.nextInt(12) == 0) {
                String key = key();
                lines.add("wait w" + watched.size() + " " + key + "?wait=true" + maybe(2, "recursive=true")
                        + maybe(2, "waitIndex=$I-" + random.nextInt(3)));
                watched.add(key);
            } else {
                lines.add(request());
            }
        }
        lines.add("GET " + root + "?recursive=true&sorted=true");
        // A watch that has seen nothing yet sees its key being set.
        for (int i = 0; i < watched.size(); i++) {
            lines.addAll(List.of("DELETE " + root + "?recursive=true", "PUT " + watched.get(i), "next w" + i));
        }
        lines.add("DELETE " + root + "?recursive=true");
        return lines;
    }

    private String request() {
        String conditions = maybe(6, "prevValue=" + any(VALUES)) + maybe(6, "prevIndex=$I-" + random.nextInt(3));
        String content = maybe(6, "dir=true") + maybe(4, "ttl=" + 1000 * (1 + random.nextInt(5)));
        String value = maybe(10, "refresh=true") + (random.nextInt(5) == 0 ? "" : "&value=" + any(VALUES));
        return switch (random.nextInt(10)) {
            case 0, 1, 2 ->
                "GET " + key() + "?" + maybe(2, "recursive=true") + maybe(2, "sorted=true") + maybe(4, "quorum=true");
            case 3 -> "POST " + key() + " " + content + value;
            case 4, 5 -> "DELETE " + key() + "?" + maybe(3, "dir=true") + maybe(3, "recursive=true") + conditions;
            default ->
                "PUT " + key() + "?" + conditions + maybe(4, "prevExist=" + random.nextBoolean())
                        + maybe(10, "noValueOnSuccess=true") + " " + content + value;
        };
    }

    private String key() {
        StringBuilder key = new StringBuilder(root);
        for (int depth = 1 + random.nextInt(3); depth > 0; depth--) {
            key.append('/').append(any(NAMES));
        }
        return key.toString();
    }

    private String any(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private String maybe(int oneIn, String parameter) {
        return random.nextInt(oneIn) == 0 ? "&" + parameter : "";
    }
}
