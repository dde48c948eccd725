<?xml version="1.0" encoding="UTF-8"?>
<!--
  The features of Quoin, for bin/etcd, Karaf and quoin-exam. Only Karaf reads configfile, and what is marked
  dependency="true". install="manual" keeps the .kar from installing a feature by itself.

  Karaf gets a derived file, mvn:dev.quoin/features/${project.version}/xml/features, in which the bundle lib.isolated replaces
  the third-party bundles. A new library must therefore be added to lib.isolated too.

  Start levels: 10 libraries and API, 20 the apply path, 30 protocols, 40 the endpoint.
-->
<features name="quoin-${project.version}" xmlns="http://karaf.apache.org/xmlns/features/v1.6.0">

  <!-- slf4j is not here: Karaf brings its own, and felix.xml ours. -->
  <feature name="quoin-runtime" version="${project.version}" install="manual"
           description="The libraries and the API that all Quoin features need">
    <feature>scr</feature>
    <bundle start-level="10">mvn:com.google.guava/failureaccess/1.0.3</bundle>
    <bundle start-level="10">mvn:com.google.guava/guava/${guava.version}</bundle>
    <bundle start-level="10">mvn:com.google.code.gson/gson/${gson.version}</bundle>
    <bundle start-level="10">mvn:com.google.protobuf/protobuf-java/${protobuf.version}</bundle>
    <bundle start-level="10">mvn:io.netty/netty-common/${netty.version}</bundle>
    <bundle start-level="10">mvn:io.netty/netty-buffer/${netty.version}</bundle>
    <bundle start-level="10">mvn:io.netty/netty-resolver/${netty.version}</bundle>
    <bundle start-level="10">mvn:io.netty/netty-transport/${netty.version}</bundle>
    <bundle start-level="10">mvn:io.netty/netty-transport-native-unix-common/${netty.version}</bundle>
    <bundle start-level="10">mvn:io.netty/netty-codec-base/${netty.version}</bundle>
    <bundle start-level="10">mvn:io.netty/netty-codec-compression/${netty.version}</bundle>
    <bundle start-level="10">mvn:io.netty/netty-codec-http/${netty.version}</bundle>
    <bundle start-level="10">mvn:io.netty/netty-codec-http2/${netty.version}</bundle>
    <bundle start-level="10">mvn:io.netty/netty-handler/${netty.version}</bundle>
    <bundle start-level="10">mvn:io.netty/netty-codec-socks/${netty.version}</bundle>
    <bundle start-level="10">mvn:io.netty/netty-handler-proxy/${netty.version}</bundle>
    <bundle start-level="10">mvn:dev.quoin/lib.grpc/${project.version}</bundle>
    <bundle start-level="10">mvn:dev.quoin/rpc/${project.version}</bundle>
    <bundle start-level="10">mvn:dev.quoin/api/${project.version}</bundle>
    <bundle start-level="10">mvn:dev.quoin/settings/${project.version}</bundle>
    <bundle start-level="10">mvn:dev.quoin/env/${project.version}</bundle>
    <bundle start-level="20">mvn:dev.quoin/metrics/${project.version}</bundle>
  </feature>

  <feature name="quoin-storage-xodus" version="${project.version}" install="manual"
           description="The Xodus storage engine (the default)">
    <feature>quoin-runtime</feature>
    <bundle start-level="10">mvn:dev.quoin/lib.xodus/${project.version}</bundle>
    <bundle start-level="20">mvn:dev.quoin/backend.xodus/${project.version}</bundle>
  </feature>

  <feature name="quoin-storage-mvstore" version="${project.version}" install="manual"
           description="The H2 MVStore storage engine">
    <feature>quoin-runtime</feature>
    <bundle start-level="10">mvn:com.h2database/h2-mvstore/${h2.version}</bundle>
    <bundle start-level="20">mvn:dev.quoin/backend.mvstore/${project.version}</bundle>
  </feature>

  <feature name="quoin-storage-memory" version="${project.version}" install="manual"
           description="The in-memory storage engine, rebuilt at each start">
    <feature>quoin-runtime</feature>
    <bundle start-level="20">mvn:dev.quoin/backend.memory/${project.version}</bundle>
  </feature>

  <feature name="quoin-server" version="${project.version}" install="manual"
           description="One member; it also needs a storage feature">
    <feature>quoin-runtime</feature>
    <bundle start-level="20">mvn:dev.quoin/raft/${project.version}</bundle>
    <bundle start-level="20">mvn:dev.quoin/wal/${project.version}</bundle>
    <bundle start-level="20">mvn:dev.quoin/snapshot/${project.version}</bundle>
    <bundle start-level="20">mvn:dev.quoin/v2store/${project.version}</bundle>
    <bundle start-level="20">mvn:dev.quoin/backend/${project.version}</bundle>
    <bundle start-level="20">mvn:dev.quoin/mvcc/${project.version}</bundle>
    <bundle start-level="20">mvn:dev.quoin/server/${project.version}</bundle>
    <bundle start-level="40">mvn:dev.quoin/endpoint/${project.version}</bundle>
    <bundle start-level="40">mvn:dev.quoin/operations/${project.version}</bundle>
    <configfile finalname="/etc/dev.quoin.member.cfg">mvn:dev.quoin/features/${project.version}/cfg/member</configfile>
    <configfile finalname="/etc/dev.quoin.endpoint.cfg">mvn:dev.quoin/features/${project.version}/cfg/endpoint</configfile>
  </feature>

  <!-- Name it before a feature that has the server, so that it starts before and stops after it. -->
  <feature name="quoin-cluster" version="${project.version}" install="manual"
           description="The peer protocol, for clusters of several members">
    <feature>quoin-runtime</feature>
    <bundle start-level="20">mvn:dev.quoin/peer/${project.version}</bundle>
  </feature>

  <!-- It starts one level before the server. -->
  <feature name="quoin-auth" version="${project.version}" install="manual"
           description="Users, roles and tokens; required once authentication is enabled">
    <feature>quoin-runtime</feature>
    <bundle start-level="10">mvn:at.favre.lib/bytes/${bytes.version}</bundle>
    <bundle start-level="10">mvn:at.favre.lib/bcrypt/${bcrypt.version}</bundle>
    <bundle start-level="10">mvn:com.nimbusds/nimbus-jose-jwt/${nimbus.version}</bundle>
    <bundle start-level="19">mvn:dev.quoin/auth/${project.version}</bundle>
  </feature>

  <feature name="quoin-api-v3" version="${project.version}" install="manual"
           description="The v3 gRPC API">
    <feature>quoin-server</feature>
    <bundle start-level="30">mvn:dev.quoin/v3/${project.version}</bundle>
  </feature>

  <feature name="quoin-api-v2" version="${project.version}" install="manual"
           description="The v2 HTTP API, served if enable-v2 is set">
    <feature>quoin-server</feature>
    <bundle start-level="10">mvn:at.favre.lib/bytes/${bytes.version}</bundle>
    <bundle start-level="10">mvn:at.favre.lib/bcrypt/${bcrypt.version}</bundle>
    <bundle start-level="30">mvn:dev.quoin/v2/${project.version}</bundle>
  </feature>

  <feature name="quoin-gateway" version="${project.version}" install="manual"
           description="The v3 API as JSON over HTTP, for a member or a gRPC proxy">
    <feature>quoin-runtime</feature>
    <bundle start-level="30">mvn:dev.quoin/v3.gateway/${project.version}</bundle>
  </feature>

  <feature name="quoin-client" version="${project.version}" install="manual"
           description="The Java client, also as a service beside a member">
    <feature>quoin-runtime</feature>
    <bundle start-level="10">mvn:dev.quoin/client/${project.version}</bundle>
  </feature>

  <feature name="quoin-discovery" version="${project.version}" install="manual"
           description="Bootstrap by a discovery service or DNS SRV records, and joining a running cluster">
    <feature>quoin-client</feature>
    <bundle start-level="10">mvn:dnsjava/dnsjava/${dnsjava.version}</bundle>
    <bundle start-level="10">mvn:dev.quoin/discovery/${project.version}</bundle>
  </feature>

  <feature name="quoin-singleton" version="${project.version}" install="manual"
           description="Components that are active in one framework of a cluster">
    <feature>quoin-client</feature>
    <!-- Karaf hides this package of its framework. -->
    <bundle start-level="10">mvn:org.osgi/org.osgi.service.condition/1.0.0</bundle>
    <bundle start-level="30">mvn:dev.quoin/singleton/${project.version}</bundle>
  </feature>

  <feature name="quoin-cluster-config" version="${project.version}" install="manual"
           description="Config Admin configurations that are kept in the cluster">
    <feature>quoin-client</feature>
    <bundle start-level="10">mvn:org.apache.felix/org.apache.felix.converter/${converter.version}</bundle>
    <bundle start-level="10">mvn:org.eclipse.parsson/jakarta.json/${parsson.version}</bundle>
    <bundle start-level="10">mvn:org.apache.felix/org.apache.felix.cm.json/${cm-json.version}</bundle>
    <bundle start-level="30">mvn:dev.quoin/config/${project.version}</bundle>
  </feature>

  <feature name="quoin-rsa-discovery" version="${project.version}" install="manual"
           description="Endpoint discovery for Remote Service Admin">
    <feature>quoin-client</feature>
    <bundle start-level="10">mvn:org.apache.felix/org.apache.felix.converter/${converter.version}</bundle>
    <bundle start-level="10">mvn:org.eclipse.parsson/jakarta.json/${parsson.version}</bundle>
    <bundle start-level="10">mvn:org.apache.felix/org.apache.felix.cm.json/${cm-json.version}</bundle>
    <bundle start-level="10">mvn:org.osgi/org.osgi.service.remoteserviceadmin/${osgi.rsa.version}</bundle>
    <bundle start-level="30">mvn:dev.quoin/rsa.discovery/${project.version}</bundle>
  </feature>

  <feature name="quoin-proxy" version="${project.version}" install="manual"
           description="The TCP gateway, the gRPC proxy and the v2 proxy; they need no member">
    <feature>quoin-client</feature>
    <bundle start-level="30">mvn:dev.quoin/proxy/${project.version}</bundle>
    <bundle start-level="40">mvn:dev.quoin/endpoint/${project.version}</bundle>
  </feature>

  <feature name="quoin-console" version="${project.version}" install="manual"
           description="The web console at /console/, served if enable-console is set">
    <feature>quoin-gateway</feature>
    <bundle start-level="30">mvn:dev.quoin/console/${project.version}</bundle>
  </feature>

  <feature name="quoin-limits" version="${project.version}" install="manual"
           description="Limits for users and prefixes, set with quoin limit">
    <feature>quoin-server</feature>
    <bundle start-level="30">mvn:dev.quoin/limits/${project.version}</bundle>
  </feature>

  <feature name="quoin-encryption" version="${project.version}" install="manual"
           description="Encrypts the data directory, if encryption-key-file is set">
    <feature>quoin-server</feature>
    <bundle start-level="10">mvn:dev.quoin/encryption/${project.version}</bundle>
  </feature>

  <feature name="quoin-oidc" version="${project.version}" install="manual"
           description="Logins with the tokens of OpenID Connect issuers, if oidc-issuers is set">
    <feature>quoin-auth</feature>
    <bundle start-level="30">mvn:dev.quoin/oidc/${project.version}</bundle>
  </feature>

  <feature name="quoin-deploy" version="${project.version}" install="manual"
           description="Follows the deployments of quoin deploy, if deploy-public-keys is set">
    <feature>quoin-server</feature>
    <bundle start-level="30">mvn:dev.quoin/deploy/${project.version}</bundle>
  </feature>

  <feature name="quoin-profiling" version="${project.version}" install="manual"
           description="JVM profiles at /debug/pprof/, served if enable-pprof is set">
    <feature>quoin-runtime</feature>
    <bundle start-level="30">mvn:dev.quoin/profiling/${project.version}</bundle>
  </feature>

  <feature name="quoin-tracing" version="${project.version}" install="manual"
           description="OpenTelemetry traces, exported if enable-distributed-tracing is set">
    <feature>quoin-runtime</feature>
    <bundle start-level="30">mvn:dev.quoin/tracing/${project.version}</bundle>
  </feature>

  <feature name="quoin-archive" version="${project.version}" install="manual"
           description="Serves the log to a continuous backup">
    <feature>quoin-api-v3</feature>
    <bundle start-level="30">mvn:dev.quoin/archive/${project.version}</bundle>
  </feature>

  <feature name="quoin-commands" version="${project.version}" install="manual"
           description="The quoin:* shell commands, and Felix Health Checks">
    <feature>quoin-server</feature>
    <bundle start-level="10">mvn:info.picocli/picocli/${picocli.version}</bundle>
    <bundle start-level="40">mvn:dev.quoin/shell/${project.version}</bundle>
  </feature>

  <feature name="quoin" version="${project.version}" install="auto"
           description="All of Quoin, an etcd-compatible key-value store">
    <feature>quoin-storage-xodus</feature>
    <feature>quoin-storage-mvstore</feature>
    <feature>quoin-storage-memory</feature>
    <feature>quoin-cluster</feature>
    <feature>quoin-auth</feature>
    <feature>quoin-api-v3</feature>
    <feature>quoin-api-v2</feature>
    <feature>quoin-gateway</feature>
    <feature>quoin-console</feature>
    <feature>quoin-limits</feature>
    <feature>quoin-encryption</feature>
    <feature>quoin-profiling</feature>
    <feature>quoin-tracing</feature>
    <feature>quoin-archive</feature>
    <feature>quoin-commands</feature>
    <feature>quoin-discovery</feature>
    <feature>quoin-proxy</feature>
  </feature>
</features>
