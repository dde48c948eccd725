package dev.quoin.config;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/** Where the cluster keeps configurations, and which of them this framework takes. */
@ObjectClassDefinition(name = "Quoin cluster configuration", pid = ClusterConfig.PID)
@interface ClusterConfig {

    String PID = "dev.quoin.config";

    @AttributeDefinition(description = "Prefix of the keys; the rest of a key is a PID")
    String prefix() default "/quoin/config/";

    @AttributeDefinition(
            description = "PIDs that the cluster may not set, separated by commas; * at the end matches any rest")
    String[] denied$_$pids() default {"dev.quoin.*"};

    @AttributeDefinition(
            description =
                    "File of the last good configurations; empty for one in the member's data directory, else in the bundle's",
            required = false)
    String state$_$file() default "";

    @AttributeDefinition(
            description = "Prefix of the key in which this framework reports what it took; empty for no report",
            required = false)
    String status$_$prefix() default "/quoin/config-status/";

    @AttributeDefinition(description = "Filter that chooses the Client service")
    String client_target() default "(quoin.role=member)";
}
