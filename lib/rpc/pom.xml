<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.stator</groupId>
    <artifactId>stator</artifactId>
    <version>0.6.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>rpc</artifactId>
  <name>Stator rpc</name>
  <description>gRPC clients for the control plane and storage nodes, and the cached cluster map</description>
  <dependencies>
    <dependency><groupId>dev.stator</groupId><artifactId>proto</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>runtime</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>test-support</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
