package dev.quoin.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.EnvironmentAware;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.ActiveProfiles;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;

/** Spring's test framework, in an application that puts its own directory before all that a test sets. No member starts. */
final class TestSourcesTest {
    private static final String DIRECTORY = "quoin.member.data-directory";
    private static final String FILE = "file:src/test/resources/application-chosen.properties";

    @Configuration(proxyBeanMethods = false)
    static class Application implements EnvironmentAware {
        @Override
        public void setEnvironment(Environment environment) {
            ((ConfigurableEnvironment) environment)
                    .getPropertySources()
                    .addFirst(new MapPropertySource("places", Map.of(DIRECTORY, "own")));
        }
    }

    @SpringBootTest(classes = Application.class)
    static class Plain {}

    @SpringBootTest(classes = Application.class, properties = DIRECTORY + "=chosen")
    static class Property {}

    @SpringBootTest(classes = Application.class, args = "--" + DIRECTORY + "=chosen")
    static class Argument {}

    @TestPropertySource(properties = "spring.application.json={\"" + DIRECTORY + "\":\"chosen\"}")
    static class Json extends Plain {}

    @TestPropertySource("/application-${name:chosen}.properties")
    static class NamedFile extends Plain {}

    @TestPropertySource(locations = FILE, properties = "spring.config.additional-location=" + FILE)
    static class ApplicationsFile extends Plain {}

    @ActiveProfiles("chosen")
    @TestPropertySource("/application-chosen.properties")
    static class NamedProfile extends Plain {}

    @ActiveProfiles("chosen")
    static class Profile extends Plain {}

    static class Dynamic extends Plain {
        @DynamicPropertySource
        static void directory(DynamicPropertyRegistry properties) {
            properties.add(DIRECTORY, () -> "chosen");
        }
    }

    @ContextConfiguration(initializers = Initializer.class)
    static class Initialized extends Plain {}

    static class Initializer implements ApplicationContextInitializer<ConfigurableApplicationContext> {
        @Override
        public void initialize(ConfigurableApplicationContext context) {
            TestPropertyValues.of(DIRECTORY + "=chosen").applyTo(context);
        }
    }

    @Test
    void aTestThatNamesNoDirectoryGetsATemporaryOne() {
        assertThat(directoryOf(Plain.class)).contains("quoin-test-");
    }

    @Test
    void aFileThatTheApplicationLoadsStaysItsOwnIfTheTestNamesItToo() {
        assertThat(directoryOf(ApplicationsFile.class)).contains("quoin-test-");
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                Property.class,
                Argument.class,
                Json.class,
                NamedFile.class,
                Profile.class,
                NamedProfile.class,
                Dynamic.class,
                Initialized.class
            })
    void aTestGetsTheDirectoryThatItNames(Class<?> test) {
        assertThat(directoryOf(test)).isEqualTo("chosen");
    }

    private static String directoryOf(Class<?> test) {
        TestContext context = new TestContextManager(test).getTestContext();
        try {
            Environment environment = context.getApplicationContext().getEnvironment();
            assertThat(environment.getProperty(DIRECTORY)).isEqualTo("own");
            return TestSettings.binder(environment)
                    .bind(DIRECTORY, String.class)
                    .orElse("");
        } finally {
            context.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
        }
    }
}
