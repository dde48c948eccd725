package dev.quoin.backend;

import dev.quoin.backend.buffer.Batching;
import dev.quoin.backend.migration.RateLimiter;

/** The member's settings that concern its store, named like etcd's flags. */
@interface BackendConfig {

    String PID = "dev.quoin.member";

    long backend$_$batch$_$interval() default 0;

    int backend$_$batch$_$limit() default Batching.DEFAULT_OPERATIONS;

    long backend$_$copy$_$rate() default RateLimiter.NOT_SET;

    String data$_$dir() default "";

    String name() default "default";

    long quota$_$backend$_$bytes() default 0;

    String storage$_$backend() default "";

    boolean unsafe$_$no$_$fsync() default false;
}
