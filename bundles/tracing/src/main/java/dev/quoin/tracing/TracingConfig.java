package dev.quoin.tracing;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/** The tracing settings, by etcd's flag names. */
@ObjectClassDefinition(name = "Quoin tracing", pid = TracingConfig.PID)
@interface TracingConfig {

    String PID = "dev.quoin.member";

    @AttributeDefinition(description = "Export traces by OTLP")
    boolean enable$_$distributed$_$tracing() default false;

    @AttributeDefinition(description = "host:port of the OTLP/gRPC collector")
    String distributed$_$tracing$_$address() default "localhost:4317";

    @AttributeDefinition(description = "service.name of the spans")
    String distributed$_$tracing$_$service$_$name() default "etcd";

    @AttributeDefinition(description = "service.instance.id of the spans")
    String distributed$_$tracing$_$instance$_$id() default "";

    @AttributeDefinition(description = "Calls per million to trace, of those whose client has not decided")
    int distributed$_$tracing$_$sampling$_$rate() default 0;
}
