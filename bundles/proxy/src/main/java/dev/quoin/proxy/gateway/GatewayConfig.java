package dev.quoin.proxy.gateway;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/** The flags of {@code etcd gateway start}. */
@ObjectClassDefinition(
        name = "Quoin gateway",
        description = "The TCP gateway; property names are etcd's flag names",
        pid = GatewayConfig.PID)
@interface GatewayConfig {
    String PID = "dev.quoin.proxy.gateway";

    @AttributeDefinition(description = "Address to listen on")
    String listen$_$addr() default "127.0.0.1:23790";

    @AttributeDefinition(description = "Client endpoints of the cluster")
    String[] endpoints() default "127.0.0.1:2379";

    @AttributeDefinition(description = "Time before a failed endpoint is tried again (milliseconds)")
    long retry$_$delay() default 60_000;

    @AttributeDefinition(description = "DNS domain whose SRV records list the endpoints")
    String discovery$_$srv() default "";

    @AttributeDefinition(description = "Suffix of the SRV service names")
    String discovery$_$srv$_$name() default "";

    @AttributeDefinition(description = "Accept SRV records without checking the endpoints' certificates")
    boolean insecure$_$discovery() default false;

    @AttributeDefinition(description = "Authorities that discovered endpoints are checked against")
    String trusted$_$ca$_$file() default "";
}
