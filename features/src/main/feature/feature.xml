<?xml version="1.0" encoding="UTF-8"?>
<!--
  What is installed, one feature per choice. bin/etcd reads this file, Karaf installs it as it is, and the wiring tests
  provision from it: only feature, bundle and start-level may stand here, and what bin/etcd skips: configfile, capability,
  and features and bundles marked dependency="true".

  Start levels: 10 libraries and contracts, 20 the way an entry is applied, 30 edges, 40 the endpoint.
-->
<features name="quoin-${project.version}" xmlns="http://karaf.apache.org/xmlns/features/v1.6.0">

  <!-- Libraries and contracts. slf4j is not here: Karaf brings its own, and felix.xml ours. -->
  <feature name="runtime" version="${project.version}">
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
    <bundle start-level="10">mvn:dev.quoin/lib.grpc/${project.version}</bundle>
    <bundle start-level="10">mvn:dev.quoin/rpc/${project.version}</bundle>
    <bundle start-level="10">mvn:dev.quoin/api/${project.version}</bundle>
    <bundle start-level="10">mvn:dev.quoin/env/${project.version}</bundle>
    <bundle start-level="20">mvn:dev.quoin/metrics/${project.version}</bundle>
  </feature>

  <!-- Where keys are kept: the default. -->
  <feature name="storage-xodus" version="${project.version}">
    <feature>runtime</feature>
    <bundle start-level="10">mvn:dev.quoin/lib.xodus/${project.version}</bundle>
    <bundle start-level="20">mvn:dev.quoin/backend.xodus/${project.version}</bundle>
  </feature>

  <!-- Where keys are kept: H2's MVStore. -->
  <feature name="storage-mvstore" version="${project.version}">
    <feature>runtime</feature>
    <bundle start-level="10">mvn:com.h2database/h2-mvstore/${h2.version}</bundle>
    <bundle start-level="20">mvn:dev.quoin/backend.mvstore/${project.version}</bundle>
  </feature>

  <!-- Where keys are kept: on the heap, rebuilt at each start. -->
  <feature name="storage-memory" version="${project.version}">
    <feature>runtime</feature>
    <bundle start-level="20">mvn:dev.quoin/backend.memory/${project.version}</bundle>
  </feature>

  <!-- One member; it serves where a storage feature is chosen too. -->
  <feature name="server" version="${project.version}">
    <feature>runtime</feature>
    <bundle start-level="20">mvn:dev.quoin/metrics/${project.version}</bundle>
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

  <!-- The way to other members. Named before a feature that has the server, so that it starts before and stops after it. -->
  <feature name="cluster" version="${project.version}">
    <feature>runtime</feature>
    <bundle start-level="20">mvn:dev.quoin/peer/${project.version}</bundle>
  </feature>

  <!-- Users, roles and tokens. Without it a member serves only while authentication is disabled,
       so it starts one level before the server. -->
  <feature name="auth" version="${project.version}">
    <feature>runtime</feature>
    <bundle start-level="10">mvn:at.favre.lib/bytes/${bytes.version}</bundle>
    <bundle start-level="10">mvn:at.favre.lib/bcrypt/${bcrypt.version}</bundle>
    <bundle start-level="10">mvn:com.nimbusds/nimbus-jose-jwt/${nimbus.version}</bundle>
    <bundle start-level="19">mvn:dev.quoin/auth/${project.version}</bundle>
  </feature>

  <!-- The v3 gRPC API. -->
  <feature name="api-v3" version="${project.version}">
    <feature>server</feature>
    <bundle start-level="30">mvn:dev.quoin/v3/${project.version}</bundle>
  </feature>

  <!-- The v2 HTTP API; it is served where enable-v2 is set. -->
  <feature name="api-v2" version="${project.version}">
    <feature>server</feature>
    <bundle start-level="10">mvn:at.favre.lib/bytes/${bytes.version}</bundle>
    <bundle start-level="10">mvn:at.favre.lib/bcrypt/${bcrypt.version}</bundle>
    <bundle start-level="30">mvn:dev.quoin/v2/${project.version}</bundle>
  </feature>

  <!-- The v3 API as JSON over HTTP, in front of a member's or a proxy's gRPC channel. -->
  <feature name="gateway" version="${project.version}">
    <feature>runtime</feature>
    <bundle start-level="30">mvn:dev.quoin/v3.gateway/${project.version}</bundle>
  </feature>

  <!-- The Java client: a library, and beside a member also a service. -->
  <feature name="client" version="${project.version}">
    <feature>runtime</feature>
    <bundle start-level="10">mvn:dev.quoin/client/${project.version}</bundle>
  </feature>

  <!-- Bootstrap by a discovery service or by DNS SRV records. -->
  <feature name="discovery" version="${project.version}">
    <feature>client</feature>
    <bundle start-level="10">mvn:dnsjava/dnsjava/${dnsjava.version}</bundle>
    <bundle start-level="10">mvn:dev.quoin/discovery/${project.version}</bundle>
  </feature>

  <!-- The TCP gateway, the gRPC proxy and the v2 proxy. Each runs only where it is configured, and needs no member. -->
  <feature name="proxy" version="${project.version}">
    <feature>client</feature>
    <bundle start-level="30">mvn:dev.quoin/proxy/${project.version}</bundle>
    <bundle start-level="40">mvn:dev.quoin/endpoint/${project.version}</bundle>
  </feature>

  <!-- The web console under /console/, where enable-console is set. -->
  <feature name="console" version="${project.version}">
    <feature>gateway</feature>
    <bundle start-level="30">mvn:dev.quoin/console/${project.version}</bundle>
  </feature>

  <!-- Profiles of the JVM under /debug/pprof/, where enable-pprof is set. -->
  <feature name="profiling" version="${project.version}">
    <feature>runtime</feature>
    <bundle start-level="30">mvn:dev.quoin/profiling/${project.version}</bundle>
  </feature>

  <!-- OpenTelemetry spans of gRPC calls, where enable-distributed-tracing is set. -->
  <feature name="tracing" version="${project.version}">
    <feature>runtime</feature>
    <bundle start-level="30">mvn:dev.quoin/tracing/${project.version}</bundle>
  </feature>

  <!-- Commands for the container's own shell, and health checks: used where it has either. Karaf has a feature "shell". -->
  <feature name="commands" version="${project.version}">
    <feature>server</feature>
    <bundle start-level="40">mvn:dev.quoin/shell/${project.version}</bundle>
  </feature>

  <!-- All of it. -->
  <feature name="quoin" version="${project.version}">
    <feature>storage-xodus</feature>
    <feature>storage-mvstore</feature>
    <feature>storage-memory</feature>
    <feature>cluster</feature>
    <feature>auth</feature>
    <feature>api-v3</feature>
    <feature>api-v2</feature>
    <feature>gateway</feature>
    <feature>console</feature>
    <feature>profiling</feature>
    <feature>tracing</feature>
    <feature>commands</feature>
    <feature>discovery</feature>
    <feature>proxy</feature>
  </feature>
</features>
