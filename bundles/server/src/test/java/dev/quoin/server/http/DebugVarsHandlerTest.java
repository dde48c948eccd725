package dev.quoin.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DebugVarsHandlerTest {
    @Test
    void theCommandLineShowsNoSecret() {
        assertThat(DebugVarsHandler.commandLine("Main --discovery-password two words --discovery-user=a:b --name m"))
                .hasToString("[\"Main\",\"--discovery-password=***\",\"--discovery-user=***\",\"--name\",\"m\"]");
    }
}
