package dev.quoin.operations;

/** What this bundle reads of the member's settings, by etcd's flag names. */
@interface OperationsConfig {

    String PID = "dev.quoin.member";

    String name() default "default";

    String data$_$dir() default "";
}
