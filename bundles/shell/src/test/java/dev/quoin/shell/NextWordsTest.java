package dev.quoin.shell;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.InstalledBackend;
import dev.quoin.api.operations.BundleState;
import dev.quoin.api.operations.BundleState.Condition;
import dev.quoin.api.operations.Operations;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NextWordsTest {
    private final NextWords next = new NextWords(operations());

    /** Two engines and one bundle. */
    static Operations operations() {
        return (Operations) Proxy.newProxyInstance(
                Operations.class.getClassLoader(),
                new Class<?>[] {Operations.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "backends" ->
                        List.of(
                                new InstalledBackend("memory", false, false, 0, 0),
                                new InstalledBackend("xodus", true, true, 10, 5));
                    case "bundles" -> List.of(new BundleState("dev.quoin.v3", "1.0.0", Condition.RUNNING, "", false));
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    @Test
    void aStoreIsSwitchedToAnInstalledEngine() {
        assertThat(next.after(List.of("quoin:backend"))).containsExactly("list", "switch");
        assertThat(next.after(List.of("quoin:backend", "switch"))).containsExactly("memory", "xodus");
        assertThat(next.after(List.of("quoin:backend", "switch", "xodus"))).isEmpty();
    }

    @Test
    void anActionIsFollowedByABundle() {
        List<String> actions = next.after(List.of("quoin:bundle"));
        assertThat(actions).contains("install", "update");
        assertThat(actions)
                .filteredOn(action -> !action.equals("install"))
                .allSatisfy(action ->
                        assertThat(next.after(List.of("quoin:bundle", action))).containsExactly("dev.quoin.v3"));
        assertThat(next.after(List.of("quoin:bundle", "burn"))).isEmpty();
    }
}
