<?xml version="1.0" encoding="UTF-8"?>
<!-- What the hosts in KarafHostTest run beside Quoin. -->
<features name="hosts" xmlns="http://karaf.apache.org/xmlns/features/v1.6.0">
  <!-- With Netty 4.1 and its native transport, Gson, Jackson and protobuf 3. -->
  <feature name="host-camel" version="1">
    <feature>camel-netty-http</feature>
    <feature>camel-gson</feature>
    <feature>camel-jackson</feature>
    <bundle>mvn:com.google.protobuf/protobuf-java/3.25.5</bundle>
    <bundle>mvn:io.netty/netty-transport-native-epoll/4.1.100.Final/jar/linux-x86_64</bundle>
  </feature>

  <feature name="host-cxf" version="1">
    <feature>aries-blueprint</feature>
    <feature>cxf-jaxws</feature>
    <feature>cxf-jaxrs</feature>
  </feature>

  <!-- Not the version of Karaf's feature scr. -->
  <feature name="host-scr" version="1">
    <bundle>mvn:org.osgi/org.osgi.util.function/1.2.0</bundle>
    <bundle>mvn:org.osgi/org.osgi.util.promise/1.3.0</bundle>
    <bundle>mvn:org.osgi/org.osgi.service.component/1.5.1</bundle>
    <bundle>mvn:org.apache.felix/org.apache.felix.scr/2.2.18</bundle>
  </feature>

  <feature name="host-libraries" version="1">
    <!-- The major versions that Quoin has too. -->
    <bundle dependency="true">mvn:com.google.guava/failureaccess/1.0.3</bundle>
    <bundle dependency="true">mvn:com.google.guava/guava/33.5.0-jre</bundle>
    <bundle>mvn:com.google.protobuf/protobuf-java/4.33.6</bundle>
    <bundle>mvn:com.google.code.gson/gson/2.15.0</bundle>
    <!-- What the original bundles of Netty and Guava import optionally. -->
    <bundle>mvn:com.github.luben/zstd-jni/1.5.7-18</bundle>
    <bundle>mvn:org.jspecify/jspecify/1.0.1</bundle>
  </feature>
</features>
