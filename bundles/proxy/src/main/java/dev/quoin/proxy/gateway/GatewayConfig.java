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

    @AttributeDefinition(description = "Address (host:port) to listen on for client connections")
    String listen$_$addr() default "127.0.0.1:23790";

    @AttributeDefinition(description = "Client endpoints of the cluster, separated by commas")
    String[] endpoints() default "127.0.0.1:2379";

    @AttributeDefinition(description = "Time before a failed endpoint is tried again (milliseconds)")
    long retry$_$delay() default 60_000;

    @AttributeDefinition(description = "DNS domain whose SRV records list the endpoints")
    String discovery$_$srv() default "";

    @AttributeDefinition(
            description = "Suffix added to the SRV service names that discovery-srv looks up, to distinguish clusters"
                    + " in one domain")
    String discovery$_$srv$_$name() default "";

    @AttributeDefinition(description = "Accept SRV records without checking the endpoints' certificates")
    boolean insecure$_$discovery() default false;

    @AttributeDefinition(
            description = "File of the CA certificates (PEM) used to verify the endpoints that discovery-srv finds")
    String trusted$_$ca$_$file() default "";
}
