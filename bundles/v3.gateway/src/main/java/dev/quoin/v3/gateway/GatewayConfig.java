package dev.quoin.v3.gateway;

/** The gateway's settings, by etcd's flag names. */
@interface GatewayConfig {

    String PID = "dev.quoin.endpoint";

    boolean enable$_$grpc$_$gateway() default true;

    long max$_$request$_$bytes() default 1_572_864;

    long max$_$concurrent$_$streams() default 0;

    String compatibility$_$level() default "";
}
