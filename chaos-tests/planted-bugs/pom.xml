<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.stator</groupId>
    <artifactId>stator</artifactId>
    <version>0.6.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>planted-bugs</artifactId>
  <name>Stator planted-bugs</name>
  <description>Deliberate bugs that a storage node loads for tests; not shipped</description>
  <dependencies>
    <dependency><groupId>dev.stator</groupId><artifactId>storage-node</artifactId></dependency>
  </dependencies>
  <build>
    <finalName>planted-bugs</finalName>
    <plugins>
      <plugin>
        <!-- Outside lib, so that the jar is neither on the server's class path nor in a package. -->
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><outputDirectory>${project.basedir}/../../deploy/target/stator/planted</outputDirectory></configuration>
      </plugin>
    </plugins>
  </build>
</project>
