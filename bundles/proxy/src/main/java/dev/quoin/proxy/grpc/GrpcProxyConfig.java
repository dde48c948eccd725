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

    @AttributeDefinition(description = "Client endpoints of the cluster, separated by commas")
    String[] endpoints() default "127.0.0.1:2379";

    @AttributeDefinition(
            description = "Time between refreshes of the endpoints from the cluster's member list; 0 disables"
                    + " refreshing (milliseconds)")
    long endpoints$_$auto$_$sync$_$interval() default 0;

    @AttributeDefinition(description = "DNS domain whose SRV records list the endpoints")
    String discovery$_$srv() default "";

    @AttributeDefinition(
            description = "Suffix added to the SRV service names that discovery-srv looks up, to distinguish clusters"
                    + " in one domain")
    String discovery$_$srv$_$name() default "";

    @AttributeDefinition(description = "Accept SRV records without checking the endpoints' certificates")
    boolean insecure$_$discovery() default false;

    @AttributeDefinition(
            description = "Time without traffic after which a keepalive ping is sent to a member; at least 10000, or"
                    + " 0 to disable these pings (milliseconds)")
    long dial$_$keepalive$_$time() default 10_000;

    @AttributeDefinition(
            description = "Time to wait for a member to answer a keepalive ping before the connection is closed"
                    + " (milliseconds)")
    long dial$_$keepalive$_$timeout() default 20_000;

    @AttributeDefinition(description = "Send keepalive pings to members even while no request is in progress")
    boolean permit$_$without$_$stream() default false;

    @AttributeDefinition(
            description = "Address of this proxy in the member list that it returns to clients; if empty, it returns"
                    + " the cluster's members")
    String advertise$_$client$_$url() default "127.0.0.1:23790";

    @AttributeDefinition(
            description = "Key prefix under which this proxy registers advertise-client-url. The member list then"
                    + " shows all proxies registered there")
    String resolver$_$prefix() default "";

    @AttributeDefinition(description = "Time to live, in seconds, of this proxy's registration under resolver-prefix")
    long resolver$_$ttl() default 0;

    @AttributeDefinition(
            description = "Prefix added to the keys of all requests and removed from responses, so that clients see"
                    + " only the keys under it")
    String namespace() default "";

    @AttributeDefinition(description = "Maximum size of a request to a member, in bytes")
    long max$_$send$_$bytes() default 1_572_864;

    @AttributeDefinition(description = "Maximum size of a response from a member, in bytes")
    long max$_$recv$_$bytes() default Integer.MAX_VALUE;

    @AttributeDefinition(
            description = "Client certificate file (PEM) presented to members; the certificate must have no common"
                    + " name (CN)")
    String cert() default "";

    @AttributeDefinition(description = "Private key file (PEM) for cert")
    String key() default "";

    @AttributeDefinition(description = "File of the CA certificates (PEM) used to verify the certificates of members")
    String cacert() default "";

    @AttributeDefinition(description = "Do not verify the certificates of members. Use this only for tests")
    boolean insecure$_$skip$_$tls$_$verify() default false;

    @AttributeDefinition(
            description = "Never answer a serializable read with a revision older than one that this proxy has"
                    + " already returned")
    boolean experimental$_$serializable$_$ordering() default false;

    @AttributeDefinition(
            description = "Key prefix under which the proxy records its leases on cached keys, which let it answer"
                    + " linearizable reads from its cache; empty disables leasing")
    String experimental$_$leasing$_$prefix() default "";

    @AttributeDefinition(description = "Log the method, status and duration of each call")
    boolean experimental$_$enable$_$grpc$_$logging() default false;

    @AttributeDefinition(description = "The etcd version whose proxy to behave as")
    String compatibility$_$level() default "3.5";
}
