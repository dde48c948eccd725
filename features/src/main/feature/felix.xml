<?xml version="1.0" encoding="UTF-8"?>
<!-- What Karaf has and a bare framework lacks: services at level 1, slf4j with etcd's log beside them. -->
<features name="quoin-felix-${project.version}" xmlns="http://karaf.apache.org/xmlns/features/v1.6.0">
  <feature name="scr" version="${felix.scr.version}">
    <bundle start-level="1">mvn:dev.quoin/lib.log/${project.version}</bundle>
    <bundle start-level="1">mvn:org.osgi/org.osgi.service.log/${osgi.log.version}</bundle>
    <bundle start-level="1">mvn:org.osgi/org.osgi.util.function/1.2.0</bundle>
    <bundle start-level="1">mvn:org.osgi/org.osgi.util.promise/1.3.0</bundle>
    <bundle start-level="1">mvn:org.osgi/org.osgi.service.component/${osgi.component.version}</bundle>
    <bundle start-level="1">mvn:org.apache.felix/org.apache.felix.configadmin/1.10.0</bundle>
    <bundle start-level="1">mvn:org.apache.felix/org.apache.felix.scr/${felix.scr.version}</bundle>
  </feature>
</features>
