<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.stator</groupId>
    <artifactId>stator</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>deploy</artifactId>
  <name>Stator deploy</name>
  <description>The stator launcher for all roles and local mode, and the container image</description>
  <dependencies>
    <dependency><groupId>dev.stator</groupId><artifactId>runtime</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>storage-node</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>control-plane</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>router</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>test-support</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <!-- The projects in smoke are not modules. Formatting them needs none of their libraries. -->
        <configuration><java><includes combine.children="append"><include>smoke/*/src/main/java/**/*.java</include></includes></java></configuration>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><outputDirectory>${project.build.directory}/stator/lib</outputDirectory></configuration>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>assemble</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/stator/lib</outputDirectory>
              <includeScope>runtime</includeScope>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
