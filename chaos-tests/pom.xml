<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.stator</groupId>
    <artifactId>stator</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>chaos-tests</artifactId>
  <name>Stator chaos-tests</name>
  <description>Black-box histories, faults and checkers against a real cluster; the simulator</description>
  <dependencies>
    <dependency><groupId>dev.stator</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>storage-node</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>control-plane</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>router</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>planted-bugs</artifactId></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>replication-sim</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>dynamodb</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId></dependency>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-jdk14</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>test-support</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>test-cluster</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <!-- ChaosRunTest needs the most CPU, so it runs last, when the tests beside this module are ending. -->
        <configuration><skipTests>${skipTests}</skipTests><runOrder>reversealphabetical</runOrder></configuration>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>classpath-for-build-chaos</id>
            <phase>compile</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <outputFile>${project.build.directory}/classpath</outputFile>
              <includeScope>runtime</includeScope>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
