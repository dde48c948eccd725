package dev.quoin.itests.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class PortsTest {

    private static final String LINUX = "32768\t60999\n";

    @Test
    void givesEachPortOnceAndNoneOfTheKernelsRange() {
        Ports ports = new Ports(LINUX, 7);
        Set<Integer> given = new HashSet<>();
        for (int i = 0; i < 200; i++) {
            int port = ports.take();
            assertThat(port).isBetween(10_000, 32_767);
            assertThat(given.add(port)).as("port %d is new", port).isTrue();
        }
    }

    @Test
    void usesThePortsAboveTheKernelsRangeWhereThereAreMore() {
        assertThat(new Ports("1024 60999", 0).take()).isBetween(61_000, 65_535);
    }

    @Test
    void refusesARangeThatLeavesNothing() {
        assertThatThrownBy(() -> new Ports("1024 65535", 0)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void processesThatBeginAtTheSameBlockShareNoPort() {
        Ports one = new Ports(LINUX, 11);
        Ports other = new Ports(LINUX, 11);
        Set<Integer> given = new TreeSet<>();
        for (int i = 0; i < 100; i++) {
            assertThat(given.add(one.take())).isTrue();
            assertThat(given.add(other.take())).isTrue();
        }
    }

    @Test
    void passesOverAPortThatIsInUse() throws Exception {
        Ports ports = new Ports(LINUX, 13);
        int port = ports.take();
        try (ServerSocket taken = new ServerSocket(port + 1, 1, InetAddress.getLoopbackAddress())) {
            assertThat(ports.take()).isGreaterThan(taken.getLocalPort());
        }
    }
}
