<?xml version="1.0" encoding="UTF-8"?>
<!--
  The bundle of this feature is a separate download. The feature is not in feature.xml, because the Karaf archive holds every bundle
  that is named there. Karaf reads this file as mvn:dev.quoin/features/${project.version}/xml/rocksdb.
-->
<features name="quoin-rocksdb-${project.version}" xmlns="http://karaf.apache.org/xmlns/features/v1.6.0">
  <repository>mvn:dev.quoin/features/${project.version}/xml/features</repository>

  <feature name="quoin-storage-rocksdb" version="${project.version}" install="manual"
           description="The RocksDB storage engine">
    <feature version="[${project.version},${project.version}]">quoin-runtime</feature>
    <bundle start-level="20">mvn:dev.quoin/backend.rocksdb/${project.version}</bundle>
  </feature>
</features>
