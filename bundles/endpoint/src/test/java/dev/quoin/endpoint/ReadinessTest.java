package dev.quoin.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.server.Ready;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class ReadinessTest {
    private final AtomicInteger announced = new AtomicInteger();
    private final Readiness readiness = new Readiness(announced::incrementAndGet);

    private static Ready member(String name) {
        return () -> {
            throw new AssertionError(name + " is asked");
        };
    }

    @Test
    void aMemberIsAnnouncedOnlyWhileThePortsAreOpen() {
        readiness.bindMember(member("first"));
        assertThat(announced).hasValue(0);
        readiness.portsOpened();
        assertThat(announced).hasValue(1);
        readiness.portsClose();
        readiness.bindMember(member("second"));
        assertThat(announced).hasValue(1);
    }

    @Test
    void openPortsAreAnnouncedOnlyWithAMember() {
        Ready gone = member("first");
        readiness.bindMember(gone);
        readiness.unbindMember(gone);
        readiness.portsOpened();
        assertThat(announced).hasValue(0);
        readiness.bindMember(member("second"));
        assertThat(announced).hasValue(1);
    }
}
