package dev.quoin.proxy.grpc;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/** The flags of {@code etcd grpc-proxy start}. Those of its listener belong to {@code dev.quoin.endpoint}. */
@ObjectClassDefinition(
        name = "Quoin gRPC proxy",
        description = "The gRPC proxy; property names are etcd's flag names",
        pid = GrpcProxyConfig.PID)
@interface GrpcProxyConfig {
    String PID = "dev.quoin.proxy.grpc";

    @AttributeDefinition(description = "Client endpoints of the cluster")
    String[] endpoints() default "127.0.0.1:2379";

    @AttributeDefinition(
            description = "Time between updates of the endpoints from the member list; 0 never (milliseconds)")
    long endpoints$_$auto$_$sync$_$interval() default 0;

    @AttributeDefinition(description = "DNS domain whose SRV records list the endpoints")
    String discovery$_$srv() default "";

    @AttributeDefinition(description = "Suffix of the SRV service names")
    String discovery$_$srv$_$name() default "";

    @AttributeDefinition(description = "Accept SRV records without checking the endpoints' certificates")
    boolean insecure$_$discovery() default false;

    @AttributeDefinition(description = "Silence after which a member is pinged; 0 never (milliseconds)")
    long dial$_$keepalive$_$time() default 10_000;

    @AttributeDefinition(description = "Time that a member has to answer a ping (milliseconds)")
    long dial$_$keepalive$_$timeout() default 20_000;

    @AttributeDefinition(description = "Ping members even while no call is in progress")
    boolean permit$_$without$_$stream() default false;

    @AttributeDefinition(description = "The address in the member list; empty to list the cluster's members")
    String advertise$_$client$_$url() default "127.0.0.1:23790";

    @AttributeDefinition(description = "Key prefix under which proxies register")
    String resolver$_$prefix() default "";

    @AttributeDefinition(description = "TTL of that registration (seconds)")
    long resolver$_$ttl() default 0;

    @AttributeDefinition(description = "Prefix added to all keys")
    String namespace() default "";

    @AttributeDefinition(description = "Size limit of a request to a member")
    long max$_$send$_$bytes() default 1_572_864;

    @AttributeDefinition(description = "Size limit of a member's response")
    long max$_$recv$_$bytes() default Integer.MAX_VALUE;

    @AttributeDefinition(description = "Certificate presented to members; it must have no common name")
    String cert() default "";

    @AttributeDefinition(description = "Key of that certificate")
    String key() default "";

    @AttributeDefinition(description = "Authorities that members' certificates are checked against")
    String cacert() default "";

    @AttributeDefinition(description = "Accept any certificate of a member")
    boolean insecure$_$skip$_$tls$_$verify() default false;

    @AttributeDefinition(description = "Never return a revision older than one already returned")
    boolean experimental$_$serializable$_$ordering() default false;

    @AttributeDefinition(
            description = "Key prefix of read leases, which let the proxy answer linearizable reads itself")
    String experimental$_$leasing$_$prefix() default "";

    @AttributeDefinition(description = "Log the method, status and duration of each call")
    boolean experimental$_$enable$_$grpc$_$logging() default false;

    @AttributeDefinition(description = "The etcd version whose proxy to behave as")
    String compatibility$_$level() default "3.5";
}
