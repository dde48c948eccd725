package dev.quoin.proxy.v2;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/** etcd's flags for its v2 proxy. The listeners are those of {@code dev.quoin.endpoint}. */
@ObjectClassDefinition(
        name = "Quoin v2 proxy",
        description = "The HTTP proxy; property names are etcd's flag names",
        pid = V2ProxyConfig.PID)
@interface V2ProxyConfig {
    String PID = "dev.quoin.proxy.v2";

    @AttributeDefinition(description = "on, or readonly to forward only GET")
    String proxy() default "on";

    @AttributeDefinition(description = "Directory in which proxy/cluster keeps the members' peer URLs")
    String data$_$dir() default "default.etcd";

    @AttributeDefinition(description = "The members to ask first: name=peerURL,name=peerURL")
    String initial$_$cluster() default "";

    @AttributeDefinition(description = "How long a failed member is avoided (milliseconds)")
    long proxy$_$failure$_$wait() default 5_000;

    @AttributeDefinition(description = "Time between refreshes of the member list (milliseconds)")
    long proxy$_$refresh$_$interval() default 30_000;

    @AttributeDefinition(description = "Timeout for connecting to a member; 0 for none (milliseconds)")
    long proxy$_$dial$_$timeout() default 1_000;

    @AttributeDefinition(description = "Timeout for writing to a member; 0 for none (milliseconds)")
    long proxy$_$write$_$timeout() default 5_000;

    @AttributeDefinition(description = "Timeout for reading from a member; 0 for none (milliseconds)")
    long proxy$_$read$_$timeout() default 0;

    @AttributeDefinition(description = "Certificate presented to the members' client ports")
    String cert$_$file() default "";

    @AttributeDefinition(description = "Private key file (PEM) for cert-file")
    String key$_$file() default "";

    @AttributeDefinition(description = "Authorities that the members' client ports are checked against")
    String trusted$_$ca$_$file() default "";

    @AttributeDefinition(description = "Accept any certificate on the members' client ports")
    boolean auto$_$tls() default false;

    @AttributeDefinition(description = "Certificate presented to the members' peer ports")
    String peer$_$cert$_$file() default "";

    @AttributeDefinition(description = "Private key file (PEM) for peer-cert-file")
    String peer$_$key$_$file() default "";

    @AttributeDefinition(description = "Authorities that the members' peer ports are checked against")
    String peer$_$trusted$_$ca$_$file() default "";

    @AttributeDefinition(description = "Accept any certificate on the members' peer ports")
    boolean peer$_$auto$_$tls() default false;
}
