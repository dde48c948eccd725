package dev.quoin.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.Slf4JLoggerFactory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.LogManager;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

final class SilentLibrariesTest {
    @Test
    void nettyLogsToTheJdkWhichPrintsNothing() throws IOException {
        InternalLoggerFactory before = InternalLoggerFactory.getDefaultFactory();
        try {
            // Netty chooses SLF4J on the tools' class path, which has the member's log.
            InternalLoggerFactory.setDefaultFactory(Slf4JLoggerFactory.INSTANCE);

            Commands.silenceLibraries();

            List<String> messages = new ArrayList<>();
            Logger logger = Logger.getLogger(SilentLibrariesTest.class.getName());
            logger.setFilter(line -> messages.add(line.getMessage()));
            InternalLoggerFactory.getInstance(logger.getName()).warn("a socket failed");
            assertThat(messages).containsExactly("a socket failed");
            assertThat(logger.getParent().getHandlers()).isEmpty();
        } finally {
            InternalLoggerFactory.setDefaultFactory(before);
            LogManager.getLogManager().readConfiguration();
        }
    }
}
