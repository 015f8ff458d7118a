<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- Not listed in the parent's modules, so only the soak tier downloads these libraries. -->
  <parent>
    <groupId>dev.stator</groupId>
    <artifactId>stator</artifactId>
    <version>0.6.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>smoke-kcl</artifactId>
  <name>Stator smoke-kcl</name>
  <description>Reads a stream with the Kinesis Client Library</description>
  <properties><awssdk.version>${awssdk-tests.version}</awssdk.version></properties>
  <dependencyManagement>
    <dependencies>
      <!-- The parent sets the version of some SDK modules, and all of them must have the same one. -->
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>bom</artifactId><version>${awssdk.version}</version><type>pom</type><scope>import</scope></dependency>
    </dependencies>
  </dependencyManagement>
  <dependencies>
    <!-- Depends on the Kinesis Client Library. -->
    <dependency><groupId>com.amazonaws</groupId><artifactId>dynamodb-streams-kinesis-adapter</artifactId><version>${streams-adapter.version}</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>${slf4j.version}</version></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>toolchain</id>
            <configuration>
              <rules>
                <requireUpperBoundDeps>
                  <!-- These conflicts are inside the consumer's own libraries, which the test runs as its users get them. -->
                  <excludes>
                    <exclude>com.squareup.okio:okio</exclude>
                    <exclude>com.squareup.okio:okio-fakefilesystem-jvm</exclude>
                    <exclude>com.squareup.okio:okio-jvm</exclude>
                    <exclude>org.jetbrains.kotlin:kotlin-reflect</exclude>
                    <exclude>org.jetbrains.kotlin:kotlin-stdlib</exclude>
                    <exclude>org.jetbrains.kotlin:kotlin-stdlib-common</exclude>
                    <exclude>org.jetbrains.kotlinx:kotlinx-serialization-core-jvm</exclude>
                  </excludes>
                </requireUpperBoundDeps>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
