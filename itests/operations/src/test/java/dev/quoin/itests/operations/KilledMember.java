package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Keys;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/** What the tests of killed commands write before a command, and check after each of its {@link KillPoints}. */
final class KilledMember {
    private KilledMember() {}

    interface Check {
        void run(KillPoints.Point point) throws IOException;
    }

    /** Runs a check for each point, and names the point if it fails. */
    static void forEach(String command, List<KillPoints.Point> points, Check check) throws IOException {
        assertThat(points).as("the kill points of %s", command).isNotEmpty();
        System.out.println(command + ": " + points.size() + " kill points");
        for (KillPoints.Point point : points) {
            System.out.println("  after " + point.change());
            try {
                check.run(point);
            } catch (IOException | RuntimeException | AssertionError e) {
                throw new AssertionError(command + ", killed after " + point.change() + ": " + e.getMessage(), e);
            }
        }
    }

    /** Writes the keys with the numbers from {@code first} to before {@code end}. */
    static void write(Server member, int first, int end) {
        try (Client client = new Client(member)) {
            IntStream.range(first, end).forEach(number -> client.put("key/" + number, "value " + number));
        }
    }

    /** Checks that the member takes a write, and has exactly the first {@code count} keys. */
    static void assertServes(Server member, int count) {
        try (Client client = new Client(member)) {
            Await.until("a write", () -> {
                client.put("after", "the kill");
                return true;
            });
            var all = Keys.rangeOfPrefix(Keys.of("key/")).build();
            assertThat(Await.answer("the keys", () -> client.keyValues().range(all))
                            .getKvsList())
                    .map(entry -> entry.getKey().toStringUtf8() + "="
                            + entry.getValue().toStringUtf8())
                    .containsExactlyInAnyOrderElementsOf(IntStream.range(0, count)
                            .mapToObj(number -> "key/" + number + "=value " + number)
                            .toList());
        }
    }
}
