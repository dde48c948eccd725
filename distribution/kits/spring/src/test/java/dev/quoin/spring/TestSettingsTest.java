package dev.quoin.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Which properties count in a test. {@code SpringToolsTest} in {@code itests/hosts} runs Spring's test framework itself. */
final class TestSettingsTest {
    private final StandardEnvironment environment = new StandardEnvironment();
    private final List<PropertySource<?>> ofTheTest = new ArrayList<>();
    private final TestSettings settings = TestSettings.addTo(environment, () -> ofTheTest, true);
    private final Map<String, Object> application = new HashMap<>(Map.of(
            "quoin.members[0]", "a=https://a.example:2380",
            "quoin.endpoints", "https://a.example:2379",
            "quoin.namespace", "shop/",
            "quoin.ssl.bundle", "clients",
            "quoin.member.peer-ssl.bundle", "peers",
            "quoin.member.dataDirectory", "/data",
            "quoin.member.flags.wal-dir", "/wal",
            "quoin.member.flags.auth-audit-log", "/audit.log",
            "quoin.member.flags.listen-metrics-urls", "http://127.0.0.1:2381",
            "quoin.member.flags.max-txn-ops", "7"));

    @AfterEach
    void deleteDirectory() {
        settings.close();
    }

    private QuoinProperties inTest(Map<String, Object> own) {
        ofTheTest.add(new MapPropertySource("own", own));
        environment.getPropertySources().addFirst(ofTheTest.getFirst());
        // As an application's EnvironmentPostProcessor does.
        environment.getPropertySources().addFirst(new MapPropertySource("application", application));
        return TestSettings.binder(environment).bindOrCreate("quoin", QuoinProperties.class);
    }

    @Test
    void aTestThatSetsNothingGetsALoneMemberWithTheApplicationsOtherSettings() {
        QuoinProperties properties = inTest(Map.of());
        QuoinProperties.Member member = requireNonNull(properties.member());
        assertThat(properties.members()).isEmpty();
        assertThat(properties.endpoints()).isEmpty();
        assertThat(properties.namespace()).isEqualTo("shop/");
        assertThat(properties.ssl().hasBundle() || member.peerSsl().hasBundle()).isFalse();
        assertThat(member.flags()).isEqualTo(Map.of("max-txn-ops", "7"));
        assertThat(member.clientUrls()).singleElement().asString().startsWith("http://127.0.0.1:");
        Path parent = Path.of(requireNonNull(member.dataDirectory())).getParent();
        assertThat(parent).isEmptyDirectory();
        settings.close();
        assertThat(parent).doesNotExist();
    }

    @Test
    void environmentVariablesAreTheApplications() {
        application.clear();
        environment
                .getPropertySources()
                .replace(
                        "systemEnvironment",
                        new SystemEnvironmentPropertySource(
                                "systemEnvironment",
                                Map.of(
                                        "QUOIN_MEMBER_DATA_DIRECTORY", "/data",
                                        "QUOIN_MEMBER_JOIN_0", "http://a.example:2379",
                                        "QUOIN_MEMBER_FLAGS_WAL_DIR", "/wal")));
        QuoinProperties.Member member = requireNonNull(inTest(Map.of()).member());
        assertThat(member.dataDirectory()).contains("quoin-test-");
        assertThat(member.join()).isEmpty();
        assertThat(member.flags()).isEmpty();
    }

    @Test
    void aSourceThatCannotListItsNamesIsTheApplicationsToo() {
        application.clear();
        environment.getPropertySources().addFirst(new PropertySource<Object>("directory service") {
            @Override
            public @Nullable Object getProperty(String name) {
                return name.equals("quoin.member.data-directory") ? "/data" : null;
            }
        });
        assertThat(requireNonNull(inTest(Map.of()).member()).dataDirectory()).contains("quoin-test-");
    }

    @Test
    void aTestsOwnDirectoryDoesNotJoinTheApplicationsCluster() {
        QuoinProperties properties = inTest(Map.of("quoin.member.data-directory", "chosen"));
        assertThat(requireNonNull(properties.member()).dataDirectory()).isEqualTo("chosen");
        assertThat(properties.members()).isEmpty();
    }

    @Test
    void aTestsOwnListGivesTheAddressesButNotTheApplicationsDirectory() {
        QuoinProperties properties = inTest(Map.of("quoin.members", "a=https://127.0.0.1:2380"));
        QuoinProperties.Member member = requireNonNull(properties.member());
        assertThat(properties.members()).containsExactly("a=https://127.0.0.1:2380");
        assertThat(member.peerUrls()).isEmpty();
        assertThat(member.peerSsl().bundle()).isEqualTo("peers");
        assertThat(member.dataDirectory()).contains("quoin-test-");
    }

    @Test
    void aTestsEndpointsTurnTheMemberOff() {
        QuoinProperties properties = inTest(Map.of("quoin.endpoints", "http://127.0.0.1:1"));
        assertThat(requireNonNull(properties.member()).enabled()).isFalse();
        assertThat(properties.endpoints()).containsExactly("http://127.0.0.1:1");
        assertThat(properties.ssl().hasBundle()).isFalse();
    }

    @Test
    void aTestThatTurnsTheMemberOffItselfAlsoDoesWithoutTheApplicationsBundle() {
        QuoinProperties properties =
                inTest(Map.of("quoin.endpoints", "http://127.0.0.1:1", "quoin.member.enabled", false));
        assertThat(properties.ssl().hasBundle()).isFalse();
    }

    @Test
    void aTestThatOnlyTurnsTheMemberOffIsNoClientOfTheApplicationsMembers() {
        application.remove("quoin.endpoints");
        QuoinProperties properties = inTest(Map.of("quoin.member.enabled", false));
        assertThat(properties.members()).isEmpty();
        assertThat(properties.endpoints()).containsExactly("http://127.0.0.1:1");
        assertThat(properties.ssl().hasBundle()).isFalse();
    }

    @Test
    void aTestThatTurnsTheMemberOffIsNoClientOfTheApplicationsEndpoints() {
        assertThat(inTest(Map.of("quoin.member.enabled", false)).endpoints()).containsExactly("http://127.0.0.1:1");
    }

    @Test
    void aTestsHttpsEndpointsKeepTheApplicationsBundle() {
        assertThat(inTest(Map.of("quoin.endpoints", "https://127.0.0.1:1"))
                        .ssl()
                        .bundle())
                .isEqualTo("clients");
    }

    @Test
    void theTestOfAnApplicationThatIsOnlyAClientReachesNoClusterUnlessItNamesOne() {
        application.keySet().removeIf(name -> name.startsWith("quoin.member"));
        QuoinProperties properties = inTest(Map.of());
        assertThat(properties.endpoints()).containsExactly("http://127.0.0.1:1");
        assertThat(properties.namespace()).isEqualTo("shop/");
        assertThat(properties.member()).isNull();

        ofTheTest.clear();
        properties = inTest(Map.of("quoin.endpoints", "http://127.0.0.1:2"));
        assertThat(properties.endpoints()).containsExactly("http://127.0.0.1:2");
        assertThat(properties.member()).isNull();
    }

    @Test
    void anApplicationThatCannotEmbedAMemberGetsNoneInPlaceOfItsList() {
        application.keySet().removeIf(name -> name.startsWith("quoin.member."));
        TestSettings.addTo(environment, () -> ofTheTest, false);
        QuoinProperties properties = inTest(Map.of());
        assertThat(properties.members()).isEmpty();
        assertThat(properties.endpoints()).containsExactly("http://127.0.0.1:1");
        assertThat(properties.member()).isNull();
    }
}
