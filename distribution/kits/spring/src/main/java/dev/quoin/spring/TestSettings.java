package dev.quoin.spring;

import dev.quoin.embedded.runtime.TemporaryDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;

/**
 * The properties of one context of Spring's test framework. A directory, an address or a cluster counts only if the test itself names it,
 * so a test reaches none of the application's. All other properties count as usual.
 *
 * <p>It is a property source only so that conditions find it in the environment. It looks at the other sources when it is asked, since
 * Spring adds some of them late.
 */
final class TestSettings extends PropertySource<Object> {
    private static final String NAME = "quoinTestSettings";

    /** These patterns match {@link PropertyNames#plain} names. */
    private static final Pattern PLACES = Pattern.compile("members|endpoints"
            + "|member(datadirectory|clienturls|peerurls|initialcluster|join|replace)"
            + "|memberflags(datadir|waldir|configfile|members|join.*|discovery.*|initialcluster(state)?|.*urls|logoutputs?"
            + "|(enable)?logrotation.*|authauditlog)");

    private static final String MEMBER = "members|memberdatadirectory";

    private static final Pattern TLS = Pattern.compile(
            "(member(peer)?)?sslbundle|memberflags(peer)?((client)?(cert|key|crl).*|(trusted)?cafile|autotls)");

    /** A reserved port, on which nothing listens. */
    static final String NO_CLUSTER = "http://127.0.0.1:1";

    private final ConfigurableEnvironment environment;
    private final Supplier<List<PropertySource<?>>> ofTheTest;
    private final boolean canEmbed;
    private final Map<String, String> place = new HashMap<>();
    private @Nullable Runnable deletion;

    private TestSettings(
            ConfigurableEnvironment environment, Supplier<List<PropertySource<?>>> ofTheTest, boolean canEmbed) {
        super(NAME);
        this.environment = environment;
        this.ofTheTest = ofTheTest;
        this.canEmbed = canEmbed;
    }

    /**
     * @param ofTheTest what the test itself sets, with the strongest source first
     * @param canEmbed whether the application has {@code quoin-embedded}
     */
    static TestSettings addTo(
            ConfigurableEnvironment environment, Supplier<List<PropertySource<?>>> ofTheTest, boolean canEmbed) {
        TestSettings settings = new TestSettings(environment, ofTheTest, canEmbed);
        environment.getPropertySources().addLast(settings);
        return settings;
    }

    /** Returns the binder for the properties {@code quoin.*}, in a test or outside one. */
    static Binder binder(Environment environment) {
        return of(environment)
                .map(test -> new Binder(test.sources(), new PropertySourcesPlaceholdersResolver(environment)))
                .orElseGet(() -> Binder.get(environment));
    }

    /** Whether some of the application's properties do not count. */
    static boolean isActive(Environment environment) {
        return of(environment).isPresent();
    }

    private static Optional<TestSettings> of(Environment environment) {
        return environment instanceof ConfigurableEnvironment configurable
                        && configurable.getPropertySources().get(NAME) instanceof TestSettings test
                ? Optional.of(test)
                : Optional.empty();
    }

    @Override
    public @Nullable Object getProperty(String name) {
        return null;
    }

    /** Whether the application or the test asks for a member, and the application can run one. */
    private boolean embeds() {
        return canEmbed && environment.getPropertySources().stream().anyMatch(TestSettings::asksForAMember);
    }

    private static boolean asksForAMember(PropertySource<?> source) {
        ConfigurationPropertySource adapted = ConfigurationPropertySource.from(source);
        if (adapted == null || adapted instanceof IterableConfigurationPropertySource) {
            return sets(source, MEMBER);
        }
        // A source such as JNDI cannot list its names.
        return Stream.of("quoin.members", "quoin.members[0]", "quoin.member.data-directory")
                .anyMatch(name -> adapted.getConfigurationProperty(ConfigurationPropertyName.of(name)) != null);
    }

    private static boolean sets(PropertySource<?> source, String names) {
        return PropertyNames.of(source).map(PropertyNames::plain).anyMatch(name -> name.matches(names));
    }

    private List<ConfigurationPropertySource> sources() {
        List<PropertySource<?>> own = ofTheTest.get();
        boolean listed = own.stream().anyMatch(source -> sets(source, "members"));
        boolean client = own.stream()
                .filter(source -> sets(source, "endpoints|" + MEMBER))
                .findFirst()
                .filter(source -> !sets(source, MEMBER))
                .isPresent();
        boolean embeds = embeds();
        boolean member = embeds
                && !client
                && Binder.get(environment)
                        .bind("quoin.member.enabled", Boolean.class)
                        .orElse(true);
        boolean secured = member
                ? listed || own.stream().anyMatch(source -> sets(source, "memberclienturls"))
                : (listed && !client) || hasHttpsEndpoint(own);

        List<ConfigurationPropertySource> sources = new ArrayList<>();
        if (client && embeds) {
            sources.add(new MapConfigurationPropertySource(Map.of("quoin.member.enabled", "false")));
        }
        adapted(own.stream()).forEach(source -> sources.add(source.filter(name -> isOnlyTheTests(name, secured))));
        adapted(environment.getPropertySources().stream())
                .forEach(source -> sources.add(source.filter(name -> !isOnlyTheTests(name, secured))));
        if (member) {
            Map<String, String> defaults = new HashMap<>(place());
            defaults.keySet().removeIf(name -> listed && name.endsWith("-urls"));
            sources.add(new MapConfigurationPropertySource(defaults));
        } else if (!listed) {
            sources.add(new MapConfigurationPropertySource(Map.of("quoin.endpoints", NO_CLUSTER)));
        }
        return sources;
    }

    private static List<ConfigurationPropertySource> adapted(Stream<PropertySource<?>> sources) {
        return sources.flatMap(source -> Stream.ofNullable(ConfigurationPropertySource.from(source)))
                .toList();
    }

    /** Only here is a dynamic property's value needed, and only if the application has a bundle. */
    private boolean hasHttpsEndpoint(List<PropertySource<?>> own) {
        Binder test = new Binder(adapted(own.stream()), new PropertySourcesPlaceholdersResolver(environment));
        return Binder.get(environment).bind("quoin.ssl.bundle", String.class).isBound()
                && Stream.of(test.bind("quoin.endpoints", String[].class).orElse(new String[0]))
                        .anyMatch(url -> !url.startsWith("http:"));
    }

    /** The application's certificates are for the application's addresses. */
    private static boolean isOnlyTheTests(ConfigurationPropertyName name, boolean secured) {
        String plain = PropertyNames.plain(name);
        return PropertyNames.isQuoins(name)
                && (PLACES.matcher(plain).matches()
                        || (!secured && TLS.matcher(plain).matches()));
    }

    /** Returns a new directory and free ports, which are the same at each call. */
    private synchronized Map<String, String> place() {
        if (place.isEmpty()) {
            InetAddress loopback = InetAddress.getLoopbackAddress();
            try (ServerSocket clients = new ServerSocket(0, 1, loopback);
                    ServerSocket peers = new ServerSocket(0, 1, loopback)) {
                place.put("quoin.member.client-urls", "http://127.0.0.1:" + clients.getLocalPort());
                place.put("quoin.member.peer-urls", "http://127.0.0.1:" + peers.getLocalPort());
            } catch (IOException e) {
                throw new UncheckedIOException("cannot find free ports for the test's member", e);
            }
            TemporaryDirectory directory = TemporaryDirectory.create(TemporaryDirectory.defaultParent(), "quoin-test-");
            deletion = directory::close;
            Path data = directory.path().resolve("data");
            place.put("quoin.member.data-directory", data.toString());
        }
        return place;
    }

    /** Deletes the member's directory. */
    synchronized void close() {
        if (deletion != null) {
            deletion.run();
        }
    }
}
