package dev.quoin.itests.operations;

import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Hands one {@link Server} to all test classes that leave it as they found it. */
final class SharedMember implements ParameterResolver {

    private record Running(Path directory, Server member) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            member.close();
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Server.class;
    }

    @Override
    public Server resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return context.getRoot()
                .getStore(ExtensionContext.Namespace.GLOBAL)
                .computeIfAbsent(Running.class, key -> start(), Running.class)
                .member();
    }

    private static Running start() {
        try {
            Path directory = Files.createTempDirectory("shared-member-");
            return new Running(
                    directory,
                    Members.alone(directory.resolve("data"), "--enable-v2").startReady());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
