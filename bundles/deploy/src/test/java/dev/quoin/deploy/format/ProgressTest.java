package dev.quoin.deploy.format;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** During a rolling upgrade, members and commands of release 1.5.0 exchange their progress with those of this release. */
final class ProgressTest {
    private static final String NONE_OF_THE_LAST_RELEASE = """
            {"digest":"","serial":0,"outcome":"COMPLETE","failure":"","phase":"PENDING","activity":"","holdsClients":false,
             "joined":false,"refused":"","makesTrials":false,"requests":-1,"stuck":false,"onTrial":false}""";

    @Test
    void readsWhatTheLastReleaseSends() throws DeployException {
        assertThat(Json.read(NONE_OF_THE_LAST_RELEASE, Progress.class)).isEqualTo(Progress.NONE);
    }

    @Test
    void sendsEveryFieldThatTheLastReleaseReads() {
        assertThat(fields(Json.write(Progress.NONE))).containsAllEntriesOf(fields(NONE_OF_THE_LAST_RELEASE));
    }

    private static Map<String, JsonElement> fields(String json) {
        return JsonParser.parseString(json).getAsJsonObject().asMap();
    }
}
