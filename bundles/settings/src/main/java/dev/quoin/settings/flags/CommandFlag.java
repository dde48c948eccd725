package dev.quoin.settings.flags;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;

/**
 * A flag of {@code etcd gateway} or {@code etcd grpc-proxy}: one line of {@code <command>.txt}.
 *
 * @param pid the configuration that receives the flag under its own name, or empty
 */
public record CommandFlag(String name, Kind kind, String pid, String initial, String help) {
    private static final int COLUMNS = 5;

    /** All flags of a command. */
    public static List<CommandFlag> of(String command) {
        try (InputStream table = requireNonNull(CommandFlag.class.getResourceAsStream(command + ".txt"))) {
            return new String(table.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .map(line -> line.split(" *\\| *", COLUMNS))
                    .map(column -> new CommandFlag(
                            column[0],
                            Kind.valueOf(column[1].toUpperCase(Locale.ROOT)),
                            column[2],
                            column[3],
                            column[4]))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
