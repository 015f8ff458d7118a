<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.stator</groupId>
    <artifactId>stator</artifactId>
    <version>0.6.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>api-tests</artifactId>
  <name>Stator api-tests</name>
  <description>Black-box tests of the built distribution: API, clients, commands and compatibility</description>
  <properties>
    <!-- The tags that the secure conformance run omits. ./build integration omits more. -->
    <stator.test.secureExcludes>open-cluster</stator.test.secureExcludes>
  </properties>
  <dependencies>
    <dependency><groupId>dev.stator</groupId><artifactId>client</artifactId><scope>test</scope></dependency>
    <!-- Only for its lists of operations. -->
    <dependency><groupId>dev.stator</groupId><artifactId>router</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId><artifactId>dynamodb-enhanced</artifactId><version>${awssdk-tests.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>software.amazon.awssdk</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>stator-sdk</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>stator-testcontainers</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId><version>${awssdk.version}</version><scope>test</scope></dependency>
    <!-- Without its own SDK version: it runs on the one that the other tests use. -->
    <dependency>
      <groupId>software.amazon.dax</groupId><artifactId>amazon-dax-client</artifactId><version>${dax-client.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>software.amazon.awssdk</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- The DAX client for the SDK 1.x, and that SDK. The client's pom names an SDK version that does not exist. -->
    <dependency>
      <groupId>com.amazonaws</groupId><artifactId>amazon-dax-client</artifactId><version>${dax-client-v1.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>com.amazonaws</groupId><artifactId>aws-java-sdk-dynamodb</artifactId><version>${dax-client-v1.awssdk.version}</version><scope>test</scope>
    </dependency>
    <dependency><groupId>io.opentelemetry.proto</groupId><artifactId>opentelemetry-proto</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.microsoft.playwright</groupId><artifactId>playwright</artifactId><version>${playwright.version}</version><scope>test</scope></dependency>
    <dependency><groupId>com.deque.html.axe-core</groupId><artifactId>playwright</artifactId><version>${axe.version}</version><scope>test</scope></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>test-support</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.stator</groupId><artifactId>test-cluster</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><skipIfEmpty>true</skipIfEmpty></configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <!-- The default execution splits each table into four partitions, on an open cluster. -->
          <execution>
            <id>default-test</id>
            <configuration>
              <excludes><exclude>**/api/console/**</exclude><exclude>**/ChartTrialTest.java</exclude><exclude>**/*$*</exclude></excludes>
              <forkCount>${stator.test.forks}</forkCount>
              <!-- Ends with the short classes of the package authorization, so the forks finish together. -->
              <runOrder>reversealphabetical</runOrder>
            </configuration>
          </execution>
          <!-- One JVM, so that one cluster and one browser serve all console tests, in the same order on every machine. With -Dtest, the default execution runs them. -->
          <execution>
            <id>console</id>
            <goals><goal>test</goal></goals>
            <configuration>
              <skip>${stator.test.oneLayout}</skip>
              <skipTests>${skipTests}</skipTests>
              <includes><include>**/api/console/**/*Test.java</include></includes>
              <runOrder>alphabetical</runOrder>
            </configuration>
          </execution>
          <!-- The kubelets and their pods together get the CPU share of one thread, so no other test may run beside them. -->
          <execution>
            <id>kubelets</id>
            <goals><goal>test</goal></goals>
            <configuration>
              <skip>${stator.test.oneLayout}</skip>
              <skipTests>${skipTests}</skipTests>
              <includes><include>**/ChartTrialTest.java</include></includes>
            </configuration>
          </execution>
          <execution>
            <id>one-partition</id>
            <goals><goal>test</goal></goals>
            <configuration>
              <skip>${stator.test.oneLayout}</skip>
              <skipTests>${skipTests}</skipTests>
              <includes><include>**/conformance/**/*Test.java</include></includes>
              <!-- The integration tier selects @Slow tests, but this execution also needs the untagged ones. -->
              <groups>any() | none()</groups>
              <excludedGroups>${stator.test.secureExcludes},${excludedGroups}</excludedGroups>
              <systemPropertyVariables>
                <stator.test.splitNewTables>1</stator.test.splitNewTables>
                <stator.test.secure>true</stator.test.secure>
              </systemPropertyVariables>
              <reportNameSuffix>one-partition</reportNameSuffix>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
