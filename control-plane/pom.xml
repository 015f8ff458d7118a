<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.stator</groupId>
    <artifactId>stator</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>control-plane</artifactId>
  <name>Stator control-plane</name>
  <description>The metadata state machine, placement and reconcilers</description>
  <dependencies>
    <dependency><groupId>dev.stator</groupId><artifactId>coordination</artifactId></dependency>
    <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>rpc</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>archive</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>replication</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>test-support</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
