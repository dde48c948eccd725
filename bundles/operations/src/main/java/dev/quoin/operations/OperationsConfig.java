package dev.quoin.operations;

import org.jspecify.annotations.Nullable;

/** What this bundle reads of the member's settings, by etcd's flag names. */
@interface OperationsConfig {

    String PID = "dev.quoin.member";

    String name() default "default";

    String data$_$dir() default "";

    String storage$_$backend() default "";

    /** Config Admin sets it. It is null while the member has no configuration. */
    @Nullable
    String service_pid();
}
