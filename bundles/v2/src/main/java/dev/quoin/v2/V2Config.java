package dev.quoin.v2;

/** The settings that the v2 API reads, by etcd's flag names. */
@interface V2Config {

    String MEMBER_PID = "dev.quoin.member";
    String ENDPOINT_PID = "dev.quoin.endpoint";

    String enable$_$v2() default "";

    String experimental$_$enable$_$v2v3() default "";

    long v2$_$quota$_$bytes() default 0;

    boolean client$_$cert$_$auth() default false;
}
