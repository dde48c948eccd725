package dev.quoin.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Starts a cluster before the first test of a JUnit 5 class, and closes it after the last. Tests can declare a
 * {@link Cluster} parameter, or a {@link Member} parameter to get the first member. On a test method, the annotation
 * starts a cluster for that test alone.
 *
 * <p>Classes may run in parallel; the tests of one class share its cluster.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Documented
@ExtendWith(QuoinExtension.class)
public @interface Quoin {

    /** How many members the cluster has, 1 to {@value Cluster#MEMBERS_MAX}. */
    int members() default 1;

    /**
     * The flags for every member, in the form {@code --name=value}. Flags for addresses, names and directories are
     * rejected, because the test kit sets them.
     */
    String[] flags() default {};

    /**
     * Whether client and peer connections use TLS with certificates that the members generate. See
     * {@link Member#certificate()}.
     */
    boolean autoTls() default false;

    /** If not empty, authentication is enabled, with the user {@code root} and this password. */
    String rootPassword() default "";

    /** Whether the members serve the v2 API too. */
    boolean v2() default false;

    /** Features to install, by name; none means all engines and APIs, the cluster protocol, auth and the client. */
    String[] features() default {};

    /** Jars of further bundles, relative to the working directory. They are started in each member's framework. */
    String[] bundles() default {};

    /**
     * Whether all classes and methods with an equal annotation use one cluster, which runs until the JVM ends. They see each
     * other's keys and faults.
     *
     * <p>Spring tests that inherit this annotation from one base class also share a cluster if they call {@link Cluster#sharedBy}.
     * Otherwise each of these classes has its own cluster and its own application context.
     */
    boolean shared() default false;
}
