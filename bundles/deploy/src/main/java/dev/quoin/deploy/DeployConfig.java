package dev.quoin.deploy;

/** What this bundle reads of the member's settings, by their flag names. */
@interface DeployConfig {
    String name() default "default";

    String data$_$dir() default "";

    long election$_$timeout() default 1000;

    String[] deploy$_$public$_$keys() default {};

    String deploy$_$cluster$_$name() default "";

    boolean deploy$_$optional() default false;
}
