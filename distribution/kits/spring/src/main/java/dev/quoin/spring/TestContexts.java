package dev.quoin.spring;

import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.util.ClassUtils;

/** Gives each context of Spring's test framework its {@link TestSettings}. Only that framework loads this class. */
final class TestContexts implements ContextCustomizerFactory {
    private static final Logger LOG = LoggerFactory.getLogger(TestContexts.class);

    @Override
    public ContextCustomizer createContextCustomizer(Class<?> test, List<ContextConfigurationAttributes> attributes) {
        return new Customizer();
    }

    /** All instances are equal, so Spring caches the same contexts as without them. */
    private record Customizer() implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
            TestSettings settings = TestSettings.addTo(
                    context.getEnvironment(),
                    new TestSources(context, configuration),
                    ClassUtils.isPresent("dev.quoin.embedded.EmbeddedMember", TestContexts.class.getClassLoader()));
            // Spring destroys it after the member, which is registered later.
            ((DefaultSingletonBeanRegistry) context.getBeanFactory())
                    .registerDisposableBean(settings.getName(), settings::close);
            context.getBeanFactory().addBeanPostProcessor(new BeanPostProcessor() {
                @Override
                public Object postProcessAfterInitialization(Object bean, String name) {
                    if (!(bean instanceof QuoinProperties)) {
                        return bean;
                    }
                    QuoinProperties properties =
                            TestSettings.binder(context.getEnvironment()).bindOrCreate("quoin", QuoinProperties.class);
                    LOG.info(
                            properties.endpoints().contains(TestSettings.NO_CLUSTER)
                                    ? "this test names no cluster, and does not use the application's; to give it one, set quoin.endpoints in the test"
                                    : "this test does not use the application's data directory, addresses and cluster");
                    return properties;
                }
            });
        }
    }
}
