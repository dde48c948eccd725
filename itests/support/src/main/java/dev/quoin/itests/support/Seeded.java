package dev.quoin.itests.support;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A test whose first parameter is {@code long seed}. It is called for each seed of a {@link SeedSeries}, on one instance and
 * with the same other arguments. A seed that throws or hangs fails the test, with the options that replay it.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Test
@ExtendWith(SeededExtension.class)
public @interface Seeded {
    /** See {@link SeedSeries#count}. */
    int count() default 10;

    /** See {@link SeedSeries#regressions}. */
    long[] regressions() default {};

    /** See {@link SeedSeries#fixedByDefault}. */
    boolean fixedByDefault() default false;
}
