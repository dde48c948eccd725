package dev.quoin.deploy.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Sha256;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Test;

final class ChangePlannerTest {
    private static final String OLD = Sha256.of("old");
    private static final String NEW = Sha256.of("new");
    private static final Inventory.Installed ADDED = new Inventory.Installed(OLD, "", true);
    private static final Inventory BOTH = new Inventory(false, Map.of("app", ADDED, "lib", ADDED), "xodus");
    private static final Content BOTH_NEW = Content.EMPTY.withBundles(List.of(jar("app"), jar("lib")));

    private static Artifact jar(String name, String... replaces) {
        return new Artifact(name, "2", NEW, 1, List.of(replaces));
    }

    private static List<String> plan(Content target, Inventory inventory, BiPredicate<String, String> appResolves)
            throws DeployException {
        return new ChangePlanner(target, List.of("lib", "app"))
                        .plan(inventory, planned -> {
                            Inventory.Installed app = planned.bundles().get("app");
                            Inventory.Installed lib = planned.bundles().get("lib");
                            return app == null || (lib != null && appResolves.test(app.sha256(), lib.sha256()))
                                    ? Optional.empty()
                                    : Optional.of("app lacks lib");
                        })
                        .stream()
                        .map(change -> (change.kind() + " " + change.name()).strip())
                        .toList();
    }

    @Test
    void ordersChangesSoThatEveryStateResolves() throws DeployException {
        assertThat(plan(BOTH_NEW, BOTH, (app, lib) -> app.equals(OLD) || lib.equals(NEW)))
                .containsExactly("UPDATE lib", "UPDATE app");
        assertThat(plan(BOTH_NEW, BOTH, String::equals)).containsExactly("UNINSTALL app", "UPDATE lib", "INSTALL");
        assertThat(plan(Content.EMPTY.withEngine("memory"), BOTH, String::equals))
                .containsExactly("SWITCH memory", "UNINSTALL app", "UNINSTALL lib");
    }

    @Test
    void anEnginesNameInAnotherLetterCaseIsNoSwitch() throws DeployException {
        assertThat(plan(BOTH_NEW.withEngine("Xodus"), BOTH, (app, lib) -> true))
                .containsExactlyInAnyOrder("UPDATE lib", "UPDATE app");
    }

    @Test
    void refusesATargetThatDoesNotResolve() {
        assertThatThrownBy(() -> plan(Content.EMPTY.withBundles(List.of(jar("app"))), BOTH, (app, lib) -> true))
                .hasMessage("app lacks lib");
    }

    @Test
    void setsAsideAnUpdateOfAnotherDistributionsJar() throws DeployException {
        Inventory member = new Inventory(false, Map.of("lib", new Inventory.Installed(OLD, OLD, true)), "xodus");
        assertThat(plan(Content.EMPTY.withBundles(List.of(jar("lib", OLD))), member, String::equals))
                .containsExactly("UPDATE lib");
        assertThat(plan(Content.EMPTY.withBundles(List.of(jar("lib", Sha256.of("earlier")))), member, String::equals))
                .isEmpty();
    }

    @Test
    void leavesAloneLocalBundlesAndThoseOfAHost() throws DeployException {
        assertThat(new ChangePlanner(Content.EMPTY, List.of()).outstanding(BOTH))
                .isEmpty();
        assertThat(plan(BOTH_NEW.withEngine("memory"), new Inventory(true, Map.of(), "xodus"), String::equals))
                .containsExactly("SWITCH memory");
    }
}
