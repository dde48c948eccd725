package dev.quoin.spring;

import java.io.IOException;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.core.io.Resource;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.support.TestPropertySourceUtils;
import org.springframework.util.ClassUtils;

/**
 * The properties that a test itself sets, as Spring's test framework tells them, with the strongest source first.
 *
 * <p>A source's place in the environment says nothing about whose it is, because an application can put its own anywhere.
 */
final class TestSources implements Supplier<List<PropertySource<?>>> {
    /** Spring's name for what {@code @DynamicPropertySource} and registrars set. */
    private static final String DYNAMIC = "Dynamic Test Properties";

    /** Spring Boot's name for what {@code TestPropertyValues} sets. */
    private static final String OF_INITIALIZERS = "test";

    /** The name of a property, and of the source that Spring Boot makes of its value. */
    private static final String INLINE_JSON = "spring.application.json";

    private static final Pattern ON_CLASS_PATH = Pattern.compile("class path resource \\[(.*)]");
    private static final Pattern ROOT_OF_TESTS = Pattern.compile("file:.*(/(test-classes|test|\\w+Test)/)");

    private final ConfigurableEnvironment environment;
    private final MergedContextConfiguration test;
    private final List<PropertySource<?>> annotated;

    TestSources(ConfigurableApplicationContext context, MergedContextConfiguration test) {
        ConfigurableEnvironment whole = context.getEnvironment();
        this.environment = whole;
        this.test = test;
        ConfigurableEnvironment own = new AbstractEnvironment() {
            @Override
            public String resolveRequiredPlaceholders(String location) {
                return whole.resolveRequiredPlaceholders(location);
            }
        };
        if (ClassUtils.isPresent(
                "org.springframework.boot.test.context.SpringBootTest", TestSources.class.getClassLoader())) {
            own.getPropertySources().addFirst(new SimpleCommandLinePropertySource(arguments(test.getTestClass())));
        }
        TestPropertySourceUtils.addPropertySourcesToEnvironment(own, context, test.getPropertySourceDescriptors());
        TestPropertySourceUtils.addInlinedPropertiesToEnvironment(own, test.getPropertySourceProperties());
        annotated = own.getPropertySources().stream().toList();
    }

    private static String[] arguments(Class<?> test) {
        SpringBootTest annotation = TestContextAnnotationUtils.findMergedAnnotation(test, SpringBootTest.class);
        return annotation == null ? new String[0] : annotation.args();
    }

    /** It looks again at each call, since Spring adds some sources late. */
    @Override
    public List<PropertySource<?>> get() {
        List<PropertySource<?>> own = new ArrayList<>();
        named(DYNAMIC).ifPresent(own::add);
        if (!test.getContextInitializerClasses().isEmpty()) {
            named(OF_INITIALIZERS).ifPresent(own::add);
        }
        annotated.stream().filter(source -> !isTheApplicationsFile(source)).forEach(own::add);
        if (annotated.stream().anyMatch(source -> source.containsProperty(INLINE_JSON))) {
            named(INLINE_JSON).ifPresent(own::add);
        }
        environment.getPropertySources().stream().filter(this::isTestResource).forEach(own::add);
        return own;
    }

    private Optional<PropertySource<?>> named(String name) {
        return Optional.ofNullable(environment.getPropertySources().get(name));
    }

    private boolean isTestResource(PropertySource<?> source) {
        return fileOf(source).anyMatch(this::isBesideTheTest);
    }

    /** Tests often repeat the application's own file in {@code @TestPropertySource}. Spring names such a source after its file. */
    private boolean isTheApplicationsFile(PropertySource<?> named) {
        return environment.getPropertySources().stream()
                .flatMap(TestSources::fileOf)
                .anyMatch(file -> file.getDescription().equals(named.getName()) && !isBesideTheTest(file));
    }

    /** The file from which Spring Boot has loaded a source, if it has. */
    private static Stream<Resource> fileOf(PropertySource<?> source) {
        return source instanceof OriginTrackedMapPropertySource file
                        && file.getPropertyNames().length > 0
                        && file.getOrigin(file.getPropertyNames()[0]) instanceof TextResourceOrigin origin
                ? Stream.ofNullable(origin.getResource())
                : Stream.empty();
    }

    /**
     * Whether a file is in the source set of the test's class. Maven has one directory for both, and Gradle two of the same name, such
     * as {@code build/classes/java/test} and {@code build/resources/test}.
     */
    private boolean isBesideTheTest(Resource resource) {
        CodeSource classes = test.getTestClass().getProtectionDomain().getCodeSource();
        if (classes == null) {
            return false;
        }
        Matcher root = ROOT_OF_TESTS.matcher(String.valueOf(classes.getLocation()));
        // Spring Boot wraps the resource, so only its description tells its kind and its path.
        Matcher path = ON_CLASS_PATH.matcher(resource.getDescription());
        try {
            return root.matches()
                    && path.matches()
                    && resource.getURL().toString().matches("file:.*" + Pattern.quote(root.group(1) + path.group(1)));
        } catch (IOException e) {
            return false;
        }
    }
}
