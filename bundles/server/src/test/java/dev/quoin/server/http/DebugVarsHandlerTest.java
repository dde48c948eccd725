package dev.quoin.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import org.junit.jupiter.api.Test;

class DebugVarsHandlerTest {
    @Test
    void theCommandLineShowsNoSecret() {
        assertThat(DebugVarsHandler.commandLine("Main --discovery-password --two words --discovery-user=a:b --name m"
                        + " --initial-cluster-token t --vault-key=k -initial-cluster=m=http://u:p@m:1,n=http://n:1"))
                .extracting(JsonElement::getAsString)
                .containsExactly("Main", "--name=m", "-initial-cluster=m=http://m:1,n=http://n:1");
    }
}
