package dev.quoin.server;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.fixture.WiredPeers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The member a of three has had {@code --force-new-cluster} at its last start. */
@Timeout(180)
final class ForcedOnceTest {
    private static final String THREE = "a=http://a:1,b=http://b:1,c=http://c:1";

    private final WiredPeers network = new WiredPeers(new SystemClock());
    private final List<WiredMember> members = new ArrayList<>();
    private final Map<String, Object> settings = WiredMember.settings("a", THREE);
    private final CrashableDisk disk = new CrashableDisk();

    @BeforeEach
    void runAndStop() throws Exception {
        settings.put("force$_$new$_$cluster", true);
        members.add(WiredMember.start(disk, network, settings));
        for (String name : List.of("b", "c")) {
            members.add(WiredMember.start(new CrashableDisk(), network, WiredMember.settings(name, THREE)));
        }
        members.get(0).ready.get(60, SECONDS);
        members.get(0).putAndWait("k", "v");
        members.remove(0).close();
    }

    @AfterEach
    void closeAll() {
        members.forEach(WiredMember::close);
    }

    /** Starts the member, and returns the size of its cluster. */
    private int restart() throws Exception {
        WiredMember member = WiredMember.start(disk, network, settings);
        try {
            member.ready.get(60, SECONDS);
            assertThat(member.get("k")).isEqualTo("v");
            return member.member.state().membership().members().size();
        } finally {
            member.close();
        }
    }

    @Test
    void theFlagCountsAgainOnlyAfterAStartWithoutIt() throws Exception {
        assertThat(restart()).isEqualTo(3);
        assertThat(restart()).isEqualTo(3);
        settings.put("force$_$new$_$cluster", false);
        assertThat(restart()).isEqualTo(3);
        settings.put("force$_$new$_$cluster", true);
        assertThat(restart()).isEqualTo(1);
    }

    @Test
    void aCopyIsForcedAndWhatMayBeTheSameMemberIsRefused() throws Exception {
        settings.put("initial$_$advertise$_$peer$_$urls", new String[] {"http://copy:1"});
        assertThatThrownBy(this::restart).isInstanceOf(BootException.class).hasMessageContaining("force-used");
        Path original = Path.of((String) settings.get("data$_$dir"));
        disk.rename(original, Path.of("/copy"));
        settings.put("data$_$dir", "/copy");
        assertThat(restart()).isEqualTo(1);
    }
}
