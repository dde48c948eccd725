package dev.quoin.tracing;

/** The tracing settings, by etcd's flag names. */
@interface TracingConfig {

    String PID = "dev.quoin.member";

    boolean enable$_$distributed$_$tracing() default false;

    String distributed$_$tracing$_$address() default "localhost:4317";

    String distributed$_$tracing$_$service$_$name() default "etcd";

    String distributed$_$tracing$_$instance$_$id() default "";

    int distributed$_$tracing$_$sampling$_$rate() default 0;
}
