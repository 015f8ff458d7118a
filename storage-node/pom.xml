<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.stator</groupId>
    <artifactId>stator</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>storage-node</artifactId>
  <name>Stator storage-node</name>
  <description>Partitions: the state machine over RocksDB, reads, change log, log consumers</description>
  <dependencies>
    <dependency><groupId>dev.stator</groupId><artifactId>coordination</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>expression</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>rpc</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>archive</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>replication</artifactId></dependency>
    <dependency><groupId>org.apache.datasketches</groupId><artifactId>datasketches-java</artifactId></dependency>
    <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-core</artifactId></dependency>
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId></dependency>
    <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>test-support</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
