package dev.quoin.v3.gateway;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/** The gateway's settings, by etcd's flag names. */
@ObjectClassDefinition(name = "Quoin JSON gateway", pid = GatewayConfig.PID)
@interface GatewayConfig {

    String PID = "dev.quoin.endpoint";

    @AttributeDefinition(description = "Serve the JSON gateway under /v3/")
    boolean enable$_$grpc$_$gateway() default true;

    @AttributeDefinition(description = "Maximum size of a request, in bytes")
    long max$_$request$_$bytes() default 1_572_864;

    @AttributeDefinition(description = "Maximum number of calls in progress; 0 means no limit")
    long max$_$concurrent$_$streams() default 0;

    @AttributeDefinition(description = "The etcd version to imitate while there is no member; empty means 3.5")
    String compatibility$_$level() default "";
}
