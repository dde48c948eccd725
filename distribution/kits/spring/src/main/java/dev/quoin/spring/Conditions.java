package dev.quoin.spring;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * The conditions that depend on properties. Ahead-of-time processing evaluates them once for all copies, on a machine that is none of them.
 * They all match there, so each bean's method asks again, and returns null if its copy has no such bean.
 */
final class Conditions {
    private Conditions() {}

    private static boolean isAheadOfTime() {
        return SpringProperties.getFlag("spring.aot.processing");
    }

    static boolean membersAreEnabled(Environment environment) {
        return TestSettings.binder(environment)
                .bind("quoin.member.enabled", Boolean.class)
                .orElse(true);
    }

    /** Whether there is a data directory, and no list that neither has this copy nor has left it out. */
    static boolean runsMember(Environment environment) {
        Binder binder = TestSettings.binder(environment);
        return membersAreEnabled(environment)
                && binder.bind("quoin.member.data-directory", String.class).isBound()
                && Copy.of(environment)
                        .map(copy -> copy.isListed() || copy.leftOut())
                        .orElse(true);
    }

    static final class MembersAreEnabled implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return isAheadOfTime() || membersAreEnabled(context.getEnvironment());
        }
    }

    static final class RunsMember implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return isAheadOfTime() || runsMember(context.getEnvironment());
        }
    }

    static final class HasList implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return isAheadOfTime() || Copy.of(context.getEnvironment()).isPresent();
        }
    }
}
