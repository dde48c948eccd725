package dev.quoin.rsa.discovery;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/** Where the endpoints of remote services are announced. */
@ObjectClassDefinition(name = "Quoin remote service discovery", pid = DiscoveryConfig.PID)
@interface DiscoveryConfig {

    String PID = "dev.quoin.rsa.discovery";

    @AttributeDefinition(description = "Prefix of the endpoints' keys")
    String prefix() default "/quoin/rsa/";

    @AttributeDefinition(description = "Seconds after which the endpoints of a silent framework disappear, 2 to 3600")
    int ttl() default 10;

    @AttributeDefinition(description = "Filter that chooses the Client service")
    String client_target() default "(quoin.role=member)";
}
