<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.stator</groupId>
    <artifactId>stator</artifactId>
    <version>0.6.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>expression</artifactId>
  <name>Stator expression</name>
  <description>The parser of condition, update and projection expressions</description>
  <dependencies>
    <dependency><groupId>dev.stator</groupId><artifactId>model</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>runtime</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>org.antlr</groupId><artifactId>antlr4-runtime</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>test-support</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><groupId>org.antlr</groupId><artifactId>antlr4-maven-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
