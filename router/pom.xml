<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.stator</groupId>
    <artifactId>stator</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>router</artifactId>
  <name>Stator router</name>
  <description>HTTP front end, authentication, PartiQL, one class per API operation, routing</description>
  <dependencies>
    <dependency><groupId>dev.stator</groupId><artifactId>coordination</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>expression</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>admin</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>archive</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>rpc</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>kinesis</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>runtime</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-cbor</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId></dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-exporter-otlp</artifactId>
      <!-- Only traces are exported, with the JDK's HTTP client. -->
      <exclusions>
        <exclusion><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-sender-okhttp</artifactId></exclusion>
        <exclusion><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-sdk-logs</artifactId></exclusion>
        <exclusion><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-sdk-metrics</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-sender-jdk</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.antlr</groupId><artifactId>antlr4-runtime</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>dynamodb</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>test-support</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><groupId>org.antlr</groupId><artifactId>antlr4-maven-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
