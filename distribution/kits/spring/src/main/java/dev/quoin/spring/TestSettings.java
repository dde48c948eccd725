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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.io.Resource;

/**
 * The properties of one context of Spring's test framework, in an application that embeds a member. What the test sets counts. What the
 * application says about the member's data, addresses and cluster does not, so a test reaches none of them.
 *
 * <p>It is a property source only so that conditions find it in the environment. It looks at the other sources when it is asked, since
 * Spring adds some of them late.
 */
final class TestSettings extends PropertySource<Object> {
    private static final String NAME = "quoinTestSettings";

    /** The name of a property, and of the source that Spring Boot makes of its value. */
    private static final String INLINE_JSON = "spring.application.json";

    /** These patterns match {@link PropertyNames#plain} names. */
    private static final Pattern PLACES = Pattern.compile("members|endpoints"
            + "|member(datadirectory|clienturls|peerurls|initialcluster|join|replace)"
            + "|memberflags(datadir|waldir|configfile|members|join.*|discovery.*|initialcluster(state)?|.*urls|logoutputs?"
            + "|(enable)?logrotation.*)");

    private static final Pattern TLS = Pattern.compile(
            "(member(peer)?)?sslbundle|memberflags(peer)?((client)?(cert|key|crl).*|(trusted)?cafile|autotls)");

    /** A reserved port, on which nothing listens. */
    private static final String NO_CLUSTER = "http://127.0.0.1:1";

    private static final Pattern ON_CLASS_PATH = Pattern.compile("class path resource \\[(.*)]");

    private final ConfigurableEnvironment environment;
    private final Map<String, String> place = new HashMap<>();
    private @Nullable Runnable deletion;

    private TestSettings(ConfigurableEnvironment environment) {
        super(NAME);
        this.environment = environment;
    }

    static TestSettings addTo(ConfigurableEnvironment environment) {
        TestSettings settings = new TestSettings(environment);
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
                        && test.replacesAMember()
                ? Optional.of(test)
                : Optional.empty();
    }

    @Override
    public @Nullable Object getProperty(String name) {
        return null;
    }

    /** An application that is only a client keeps its properties. */
    private boolean replacesAMember() {
        var sources = environment.getPropertySources();
        return sources.stream().anyMatch(source -> sets(source, "members|memberdatadirectory"))
                && (Binder.get(environment)
                                .bind("quoin.member.enabled", Boolean.class)
                                .orElse(true)
                        || sources.stream().anyMatch(source -> sets(source, "endpoints") && isOfTheTest(source))
                        || hasNoCluster());
    }

    /** Whether the test only turns the member off, which would make it a client of the members that the application lists. */
    private boolean hasNoCluster() {
        List<PropertySource<?>> all = environment.getPropertySources().stream().toList();
        return all.stream().noneMatch(source -> sets(source, "endpoints"))
                && all.stream()
                        .filter(source -> sets(source, "members"))
                        .findFirst()
                        .filter(source -> !isOfTheTest(source))
                        .isPresent()
                && all.stream().anyMatch(source -> sets(source, "memberenabled") && isOfTheTest(source))
                && !Binder.get(environment)
                        .bind("quoin.member.enabled", Boolean.class)
                        .orElse(true);
    }

    private static boolean sets(PropertySource<?> source, String names) {
        return PropertyNames.of(source).map(PropertyNames::plain).anyMatch(name -> name.matches(names));
    }

    private List<ConfigurationPropertySource> sources() {
        List<PropertySource<?>> all = environment.getPropertySources().stream().toList();
        List<PropertySource<?>> own = all.stream().filter(this::isOfTheTest).toList();
        boolean listed = own.stream().anyMatch(source -> sets(source, "members"));
        boolean client = own.stream()
                .filter(source -> sets(source, "endpoints|members|memberdatadirectory"))
                .findFirst()
                .filter(source -> !sets(source, "members|memberdatadirectory"))
                .isPresent();
        boolean addressed = listed || own.stream().anyMatch(source -> sets(source, "memberclienturls"));
        boolean secured = client ? hasHttpsEndpoint() : addressed && !hasNoCluster();
        List<ConfigurationPropertySource> sources = new ArrayList<>();
        if (client) {
            sources.add(new MapConfigurationPropertySource(Map.of("quoin.member.enabled", "false")));
        }
        for (PropertySource<?> source : all) {
            ConfigurationPropertySource adapted = ConfigurationPropertySource.from(source);
            if (adapted != null) {
                sources.add(own.contains(source) ? adapted : adapted.filter(name -> !isHidden(name, secured)));
            }
        }
        if (hasNoCluster()) {
            sources.add(new MapConfigurationPropertySource(Map.of("quoin.endpoints", NO_CLUSTER)));
        } else if (!client) {
            Map<String, String> defaults = new HashMap<>(place());
            defaults.keySet().removeIf(name -> listed && name.endsWith("-urls"));
            sources.add(new MapConfigurationPropertySource(defaults));
        }
        return sources;
    }

    /** Only here is a dynamic property's value needed, and only if the application has a bundle. */
    private boolean hasHttpsEndpoint() {
        Binder binder = Binder.get(environment);
        return binder.bind("quoin.ssl.bundle", String.class).isBound()
                && Stream.of(binder.bind("quoin.endpoints", String[].class).orElse(new String[0]))
                        .anyMatch(url -> !url.startsWith("http:"));
    }

    /** The application's certificates are for the application's addresses. */
    private static boolean isHidden(ConfigurationPropertyName name, boolean secured) {
        String plain = PropertyNames.plain(name);
        return PropertyNames.isQuoins(name)
                && (PLACES.matcher(plain).matches()
                        || (!secured && TLS.matcher(plain).matches()));
    }

    /**
     * Spring puts a test's annotations and dynamic properties before the system properties. The same place is taken by Spring Cloud's
     * remote configuration, and by inline JSON, which belongs to whoever has set it.
     */
    private boolean isOfTheTest(PropertySource<?> source) {
        var sources = environment.getPropertySources();
        if (source.getName().startsWith("bootstrapProperties")) {
            return false;
        } else if (source.getName().equals(INLINE_JSON)) {
            return sources.stream()
                    .anyMatch(other -> other instanceof EnumerablePropertySource<?>
                            && !other.equals(source)
                            && other.containsProperty(INLINE_JSON)
                            && isOfTheTest(other));
        }
        int system = sources.precedenceOf(named(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME));
        return sources.precedenceOf(source) < system
                || (source instanceof OriginTrackedMapPropertySource file
                        && Stream.of(file.getPropertyNames())
                                .limit(1)
                                .anyMatch(name -> isTestResource(file.getOrigin(name))));
    }

    /** Whether it is a file below a root of the class path such as {@code target/test-classes} or {@code build/resources/test}. */
    private static boolean isTestResource(@Nullable Origin origin) {
        Resource resource = origin instanceof TextResourceOrigin text ? text.getResource() : null;
        // Spring Boot wraps the resource, so only its description tells its kind and its path.
        Matcher path = ON_CLASS_PATH.matcher(resource == null ? "" : resource.getDescription());
        try {
            return resource != null
                    && path.matches()
                    && resource.getURL()
                            .toString()
                            .matches("file:.*/(test-classes|test|\\w+Test)/" + Pattern.quote(path.group(1)));
        } catch (IOException e) {
            return false;
        }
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
