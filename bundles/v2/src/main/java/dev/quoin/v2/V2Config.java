package dev.quoin.v2;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/** The settings that the v2 API reads, by etcd's flag names. */
@ObjectClassDefinition(
        name = "Quoin v2 API",
        pid = {V2Config.ENDPOINT_PID, V2Config.MEMBER_PID})
@interface V2Config {

    String MEMBER_PID = "dev.quoin.member";
    String ENDPOINT_PID = "dev.quoin.endpoint";

    @AttributeDefinition(description = "true, false, or empty for the level's default: on at 3.3, off later")
    String enable$_$v2() default "";

    @AttributeDefinition(description = "Prefix of the v3 keys that hold the v2 keys; empty to use the v2 tree")
    String experimental$_$enable$_$v2v3() default "";

    @AttributeDefinition(description = "Size of the v2 tree at which writes are refused; 0 for 1/16 of the heap")
    long v2$_$quota$_$bytes() default 0;

    @AttributeDefinition(description = "Whether a client certificate's common name identifies a user")
    boolean client$_$cert$_$auth() default false;
}
