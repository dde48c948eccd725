package dev.quoin.embedded;

import static dev.quoin.embedded.Host.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.OwnProviders;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a member does to the JVM in which it runs. */
class GuestTest {
    private static final long HEAP_BYTES = 96L << 20;

    @TempDir
    Path directory;

    private Host host;

    @BeforeEach
    void openHost() {
        host = new Host(directory);
    }

    @AfterEach
    void closeHost() {
        host.close();
    }

    @Test
    void servesWithinItsShareOfTheHeapAndLeavesTheJvmAsItWas() throws Exception {
        Set<Thread> threads = Thread.getAllStackTraces().keySet();
        Provider[] providers = Security.getProviders();
        Map<Object, Object> properties = systemProperties();
        EmbeddedMember member = host.member("a").heapBytes(HEAP_BYTES).start();
        try (member) {
            await(member.ready());
            assertThat(systemProperties()).isEqualTo(properties);
            assertThat(Security.getProviders()).isEqualTo(providers);
            assertThat(Host.metric(member, "quoin_memory_budget_bytes")).isEqualTo(HEAP_BYTES / 4.0);
            assertThat(Host.metric(member, "quoin_key_index_limit_bytes")).isBetween(1.0, HEAP_BYTES * 0.6);
            await(member.client().put("greeting", "hello"));
            assertThat(Host.value(member, "greeting")).isEqualTo("hello");
            assertThat(member.failure()).isNotDone();
        }
        assertThat(host.temporary()).isEmptyDirectory();
        assertThat(host.log())
                .anyMatch(line -> line.matches("INFO dev.quoin.server\\S+ .* local-member-id=.*"))
                .noneMatch(line -> line.contains("still run"));
        Await.that("the end of all threads")
                .pollInSameThread()
                .untilAsserted(() -> assertThat(threadsBesides(threads)).isEmpty());
        assertThatThrownBy(() -> await(member.failure())).hasCauseInstanceOf(CancellationException.class);
        assertThatThrownBy(member::client).hasMessage("the member is closed");
    }

    @Test
    @Tag("long")
    void aClosedMemberWithAConsoleAndAWrapperLeavesNoThreadAndItsClassesAreUnloaded() throws Exception {
        EmbeddedMember member = host.member("a")
                .flags("--enable-console")
                .bundles(new OwnProviders(directory).wrapper())
                .start();
        WeakReference<ClassLoader> loader;
        try (member) {
            await(member.ready());
            await(member.client().put("k", "v"));
            Await.until(
                    "the console's list of members",
                    () -> Host.get(member, "/console/api/members").contains(" 200 "));
            loader = memberLoaders().findFirst().map(WeakReference::new).orElseThrow();
        }
        assertThat(memberLoaders()).isEmpty();
        // The JDK's caches hold classes softly. The JVM clears soft references before it refuses an allocation.
        int tooMany = (int) Math.min(Integer.MAX_VALUE - 8, Runtime.getRuntime().maxMemory() / Long.BYTES);
        // Its idle process reaper also refers to the classes that started it, for a minute.
        Await.that("the collection of the class loader")
                .pollInterval(Duration.ofSeconds(5))
                .until(() -> {
                    assertThatThrownBy(() -> Arrays.fill(new long[tooMany], 1)).isInstanceOf(OutOfMemoryError.class);
                    return loader.refersTo(null);
                });
        assertThat(member.ready()).isCompleted();
    }

    private static Stream<ClassLoader> memberLoaders() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getContextClassLoader)
                .filter(loader -> loader != null && "quoin-embedded".equals(loader.getName()));
    }

    /** The JDK sets the time zone's property itself, when it is first needed. */
    private static Map<Object, Object> systemProperties() {
        Map<Object, Object> properties = new HashMap<>(System.getProperties());
        properties.remove("user.timezone");
        return properties;
    }

    /** The JVM's own threads are in other groups. */
    private static Stream<Thread> threadsBesides(Set<Thread> known) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !known.contains(thread)
                        && Thread.currentThread().getThreadGroup().parentOf(thread.getThreadGroup()));
    }
}
