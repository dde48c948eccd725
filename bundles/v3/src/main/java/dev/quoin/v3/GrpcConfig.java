package dev.quoin.v3;

/** What these services read of the member's settings, by etcd's flag names. */
@interface GrpcConfig {

    String PID = "dev.quoin.member";

    long election$_$timeout() default 1000;

    long watch$_$progress$_$notify$_$interval() default 600_000;

    int max$_$request$_$bytes() default 1_572_864;

    int max$_$txn$_$ops() default 128;
}
