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
  <artifactId>smoke-flink</artifactId>
  <name>Stator smoke-flink</name>
  <description>Reads a stream with Apache Flink's connector</description>
  <dependencies>
    <dependency><groupId>org.apache.flink</groupId><artifactId>flink-connector-kinesis</artifactId><version>${flink-connector.version}</version></dependency>
    <dependency><groupId>org.apache.flink</groupId><artifactId>flink-clients</artifactId><version>${flink.version}</version></dependency>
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
                    <exclude>org.apache.commons:commons-lang3</exclude>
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
