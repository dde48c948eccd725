package dev.quoin.singleton;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/** The groups in which this framework is a candidate. */
@ObjectClassDefinition(name = "Quoin singletons", pid = SingletonConfig.PID)
@interface SingletonConfig {

    String PID = "dev.quoin.singleton";

    @AttributeDefinition(
            description = "Names of the groups in which this framework is a candidate, separated by commas")
    String[] groups() default {};

    @AttributeDefinition(description = "Prefix of the candidates' keys")
    String prefix() default "/quoin/singleton/";

    @AttributeDefinition(description = "Seconds after which a silent framework is replaced, 2 to 3600")
    int ttl() default 10;

    @AttributeDefinition(description = "Filter that chooses the Client service")
    String client_target() default "(quoin.role=member)";
}
