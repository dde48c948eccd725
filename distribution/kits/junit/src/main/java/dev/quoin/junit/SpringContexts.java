package dev.quoin.junit;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;

/** Keeps Spring from reusing an application context, with the clients in it, after its cluster has closed. Only Spring loads this class. */
final class SpringContexts implements ContextCustomizerFactory, TestExecutionListener, Ordered {
    /** It changes nothing, but is a part of the key by which Spring caches contexts. */
    private record CacheKey(Class<?> owner) implements ContextCustomizer {
        @Override
        public void customizeContext(
                ConfigurableApplicationContext context, MergedContextConfiguration configuration) {}
    }

    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> test, List<ContextConfigurationAttributes> attributes) {
        Class<?> outer = test;
        while (AnnotatedClusters.annotation(outer).isEmpty() && outer.getEnclosingClass() != null) {
            outer = outer.getEnclosingClass();
        }
        return AnnotatedClusters.contextOwner(outer).map(CacheKey::new).orElse(null);
    }

    @Override
    public void afterTestClass(TestContext context) {
        if (AnnotatedClusters.endsItsContext(context.getTestClass())) {
            context.markApplicationContextDirty(DirtiesContext.HierarchyMode.EXHAUSTIVE);
        }
    }

    /** After a class Spring calls its listeners in reverse order, and the others still need the context. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
