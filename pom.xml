<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.stator</groupId>
  <artifactId>stator</artifactId>
  <version>0.6.0</version>
  <packaging>pom</packaging>
  <name>Stator</name>
  <description>A self-hosted, distributed, DynamoDB-compatible database</description>

  <modules>
    <module>lib/test-support</module>
    <module>lib/model</module>
    <module>proto</module>
    <module>lib/coordination</module>
    <module>lib/runtime</module>
    <module>lib/expression</module>
    <module>lib/rpc</module>
    <module>lib/admin</module>
    <module>lib/archive</module>
    <module>lib/replication</module>
    <module>lib/replication-sim</module>
    <module>storage-node</module>
    <module>chaos-tests/planted-bugs</module>
    <module>control-plane</module>
    <module>router</module>
    <module>client</module>
    <module>client/sdk</module>
    <module>client/testcontainers</module>
    <module>chaos-tests/test-cluster</module>
    <module>deploy</module>
    <module>deploy/jmh</module>
    <module>chaos-tests/api-tests</module>
    <module>chaos-tests</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-21T00:00:00Z</project.build.outputTimestamp>

    <!-- ./build sets these for each test tier. -->
    <excludedGroups>soak</excludedGroups>
    <stator.test.oneLayout>false</stator.test.oneLayout>
    <stator.test.jvm/>
    <stator.test.forks>1</stator.test.forks>
    <skipTests>false</skipTests>
    <stator.test.skipModules>${skipTests}</stator.test.skipModules>

    <!-- Set by the profile jdk-26. -->
    <stator.test.finalFields/>

    <antlr.version>4.13.2</antlr.version>
    <archunit.version>1.5.1</archunit.version>
    <awaitility.version>4.4.1</awaitility.version>
    <tls-channel.version>0.10.1</tls-channel.version>
    <awssdk.version>2.61.10</awssdk.version>
    <!-- For the enhanced client and the Kinesis Client Library, which only tests use. -->
    <awssdk-tests.version>2.59.7</awssdk-tests.version>
    <axe.version>4.11.3</axe.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <opentelemetry.version>1.69.1</opentelemetry.version>
    <opentelemetry-proto.version>1.11.0-alpha</opentelemetry-proto.version>
    <pcollections.version>5.0.0</pcollections.version>
    <caffeine.version>3.3.1</caffeine.version>
    <nimbus-jose-jwt.version>10.11.2</nimbus-jose-jwt.version>
    <dax-client.version>2.0.10</dax-client.version>
    <dax-client-v1.version>1.0.230341.0</dax-client-v1.version>
    <dax-client-v1.awssdk.version>1.12.797</dax-client-v1.awssdk.version>
    <datasketches.version>9.1.0</datasketches.version>
    <dependency-plugin.version>3.11.0</dependency-plugin.version>
    <errorprone.version>2.54.0</errorprone.version>
    <fastcsv.version>4.4.1</fastcsv.version>
    <flink.version>1.20.5</flink.version>
    <flink-connector.version>4.3.0-1.19</flink-connector.version>
    <google-java-format.version>2.0.0</google-java-format.version>
    <grpc.version>1.86.0</grpc.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <event-ruler.version>2.1.0</event-ruler.version>
    <quartz.version>2.5.2</quartz.version>
    <ion.version>1.12.3</ion.version>
    <jackson-annotations.version>2.23</jackson-annotations.version>
    <jackson.version>2.23.1</jackson.version>
    <jacoco.version>0.8.15</jacoco.version>
    <jline.version>4.7.1</jline.version>
    <jmh.version>1.37</jmh.version>
    <jspecify.version>1.0.1</jspecify.version>
    <junit.version>6.1.3</junit.version>
    <lucene.version>10.6.1</lucene.version>
    <lz4.version>1.17.1</lz4.version>
    <netty.version>4.2.22.Final</netty.version>
    <nullaway.version>0.14.4</nullaway.version>
    <picocli.version>4.7.7</picocli.version>
    <playwright.version>1.66.1</playwright.version>
    <protobuf.version>4.37.1</protobuf.version>
    <!-- The code that protoc 4.37 generates fails -Xlint:fallthrough. A newer runtime accepts older code. -->
    <protoc.version>4.36.2</protoc.version>
    <ratis.version>3.3.1</ratis.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <simpleclient.version>0.16.0</simpleclient.version>
    <slf4j.version>2.0.20</slf4j.version>
    <snakeyaml.version>2.7</snakeyaml.version>
    <streams-adapter.version>2.0.1</streams-adapter.version>
    <testcontainers.version>2.0.5</testcontainers.version>
    <zstd.version>1.6.0-3</zstd.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-bom</artifactId><version>${protobuf.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers-bom</artifactId><version>${testcontainers.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-bom</artifactId><version>${opentelemetry.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>

      <dependency><groupId>dev.stator</groupId><artifactId>model</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.stator</groupId><artifactId>proto</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.stator</groupId><artifactId>coordination</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.stator</groupId><artifactId>expression</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.stator</groupId><artifactId>runtime</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.stator</groupId><artifactId>rpc</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.stator</groupId><artifactId>admin</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.stator</groupId><artifactId>archive</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.stator</groupId><artifactId>replication</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.stator</groupId><artifactId>replication-sim</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.stator</groupId><artifactId>storage-node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.stator</groupId><artifactId>planted-bugs</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.stator</groupId><artifactId>control-plane</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.stator</groupId><artifactId>router</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.stator</groupId><artifactId>client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.stator</groupId><artifactId>test-support</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.stator</groupId><artifactId>test-cluster</artifactId><version>${project.version}</version></dependency>

      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-api</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-core</artifactId><version>${lucene.version}</version></dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>${lz4.version}</version></dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
      <dependency><groupId>org.apache.datasketches</groupId><artifactId>datasketches-java</artifactId><version>${datasketches.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>io.opentelemetry.proto</groupId><artifactId>opentelemetry-proto</artifactId><version>${opentelemetry-proto.version}</version></dependency>
      <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId><version>${pcollections.version}</version></dependency>
      <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId><version>${caffeine.version}</version></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>${nimbus-jose-jwt.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-annotations</artifactId><version>${jackson-annotations.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId><version>${jackson.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>${jackson.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-cbor</artifactId><version>${jackson.version}</version></dependency>
      <dependency><groupId>software.amazon.event.ruler</groupId><artifactId>event-ruler</artifactId><version>${event-ruler.version}</version></dependency>
      <!-- Only CronExpression is used, which needs no other library. -->
      <dependency><groupId>org.quartz-scheduler</groupId><artifactId>quartz</artifactId><version>${quartz.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>simpleclient</artifactId>
        <version>${simpleclient.version}</version>
        <!-- These would load OpenTelemetry in every process, and look for a span in every update of a metric. -->
        <exclusions>
          <exclusion><groupId>io.prometheus</groupId><artifactId>simpleclient_tracer_otel</artifactId></exclusion>
          <exclusion><groupId>io.prometheus</groupId><artifactId>simpleclient_tracer_otel_agent</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>simpleclient_common</artifactId><version>${simpleclient.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>simpleclient_tracer_common</artifactId><version>${simpleclient.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>simpleclient_hotspot</artifactId><version>${simpleclient.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.jline</groupId><artifactId>jline-reader</artifactId><version>${jline.version}</version></dependency>
      <dependency><groupId>org.jline</groupId><artifactId>jline-terminal</artifactId><version>${jline.version}</version></dependency>
      <dependency><groupId>org.jline</groupId><artifactId>jline-terminal-ffm</artifactId><version>${jline.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>org.antlr</groupId><artifactId>antlr4-runtime</artifactId><version>${antlr.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-jdk14</artifactId><version>${slf4j.version}</version></dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>dynamodb</artifactId><version>${awssdk.version}</version>
        <exclusions><exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${awssdk.version}</version>
        <exclusions><exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>${awssdk.version}</version>
        <exclusions><exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>kinesis</artifactId><version>${awssdk.version}</version>
        <exclusions><exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>com.amazon.ion</groupId><artifactId>ion-java</artifactId><version>${ion.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency><groupId>de.siegmar</groupId><artifactId>fastcsv</artifactId><version>${fastcsv.version}</version></dependency>
      <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><version>${snakeyaml.version}</version></dependency>
      <dependency><groupId>com.github.marianobarrios</groupId><artifactId>tls-channel</artifactId><version>${tls-channel.version}</version></dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><version>${awssdk.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>

      <!-- Only other libraries depend on these. -->
      <dependency><groupId>com.google.api.grpc</groupId><artifactId>proto-google-common-protos</artifactId><version>2.85.0</version></dependency>
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>2.15.0</version></dependency>
      <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><version>2.54.0</version></dependency>
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>33.8.0-jre</version></dependency>
      <dependency><groupId>commons-codec</groupId><artifactId>commons-codec</artifactId><version>1.23.0</version></dependency>
      <dependency><groupId>commons-logging</groupId><artifactId>commons-logging</artifactId><version>1.4.0</version></dependency>
      <dependency><groupId>org.apache.httpcomponents</groupId><artifactId>httpclient</artifactId><version>4.5.14</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-dependency-plugin</artifactId><version>${dependency-plugin.version}</version></plugin>
        <plugin>
          <groupId>org.antlr</groupId>
          <artifactId>antlr4-maven-plugin</artifactId>
          <version>${antlr.version}</version>
          <configuration>
            <visitor>false</visitor>
            <listener>false</listener>
            <treatWarningsAsErrors>true</treatWarningsAsErrors>
          </configuration>
          <executions>
            <execution><id>grammars</id><goals><goal>antlr4</goal></goals></execution>
          </executions>
        </plugin>
        <plugin><groupId>org.xolstice.maven.plugins</groupId><artifactId>protobuf-maven-plugin</artifactId><version>0.6.1</version></plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <argLine>--add-exports=java.base/jdk.internal.module=ALL-UNNAMED --add-opens=java.base/java.lang=ALL-UNNAMED --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -XX:-UseBASE64Intrinsics -XX:+UseSerialGC -Xmx1g ${stator.test.finalFields} ${stator.test.jvm}</argLine>
            <environmentVariables><STATOR_MEMORY>small</STATOR_MEMORY></environmentVariables>
            <!-- Commands that run in the JVM of a test would prefer these to the key of its server. -->
            <excludedEnvironmentVariables>AWS_ACCESS_KEY_ID,AWS_SECRET_ACCESS_KEY,AWS_SESSION_TOKEN,AWS_PROFILE</excludedEnvironmentVariables>
            <!-- HttpURLConnection must not resend a write by itself; see DynamoStore. -->
            <systemPropertyVariables><sun.net.http.retryPost>false</sun.net.http.retryPost></systemPropertyVariables>
            <skipTests>${stator.test.skipModules}</skipTests>
            <trimStackTrace>false</trimStackTrace>
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <id>toolchain</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[25,)</version>
                  <message>Stator needs JDK 25. Run ./build, which finds one, or set JAVA_HOME to a JDK 25.</message>
                </requireJavaVersion>
                <requireMavenVersion><version>[3.10.0,)</version></requireMavenVersion>
                <banDuplicatePomDependencyVersions/>
                <!-- Fails if a library is older than another requires. Raise its version in dependencyManagement. -->
                <requireUpperBoundDeps/>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <parameters>true</parameters>
          <!-- Without a class file for each package-info.java, Maven recompiles unchanged modules. -->
          <compilerArgs><arg>-Xpkginfo:always</arg></compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <java>
            <includes><include>src/main/java/**/*.java</include><include>src/test/java/**/*.java</include></includes>
            <!-- This step also removes unused imports. -->
            <googleJavaFormat><version>${google-java-format.version}</version></googleJavaFormat>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Without ./build, Maven runs the quick tier. -->
    <profile>
      <id>quick-tier</id>
      <activation><property><name>!stator.test.tier</name></property></activation>
      <properties>
        <excludedGroups>slow,soak</excludedGroups>
        <stator.test.oneLayout>true</stator.test.oneLayout>
      </properties>
    </profile>
    <!-- -Dtest also finds @Slow tests. This profile must follow the one that it overrides. -->
    <profile>
      <id>named-tests</id>
      <activation><property><name>test</name></property></activation>
      <properties><excludedGroups>soak</excludedGroups></properties>
    </profile>
    <!-- Stator replaces final fields of Ratis (JEP 500). JDK 25 rejects this option. -->
    <profile>
      <id>jdk-26</id>
      <activation><jdk>[26,)</jdk></activation>
      <properties><stator.test.finalFields>--enable-final-field-mutation=ALL-UNNAMED</stator.test.finalFields></properties>
    </profile>
    <!-- ./build lint: compiler warnings and Error Prone on all code, NullAway on main sources. -->
    <profile>
      <id>lint</id>
      <properties>
        <errorprone.flags>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/target/generated-.* -Xep:MissingSummary:OFF -Xep:StringSplitter:OFF -Xep:InlineMeSuggester:OFF -Xep:FutureReturnValueIgnored:OFF -Xep:AnnotateFormatMethod:OFF -Xep:EffectivelyPrivate:OFF</errorprone.flags>
        <nullaway.flags>-Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=dev.stator -XepOpt:NullAway:UnannotatedSubPackages=dev.stator.proto.wire,dev.stator.expression.grammar,dev.stator.router.request.partiql.grammar -XepOpt:NullAway:ExcludedFieldAnnotations=picocli.CommandLine.Option,picocli.CommandLine.Parameters,picocli.CommandLine.ParentCommand,picocli.CommandLine.Mixin,picocli.CommandLine.Spec</nullaway.flags>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <showWarnings>true</showWarnings>
              <compilerArgs combine.children="append">
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                <arg>-Xlint:all,-processing,-serial,-requires-automatic,-requires-transitive-automatic,-exports,-classfile,-options</arg>
                <arg>-Werror</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
              </annotationProcessorPaths>
            </configuration>
            <executions>
              <execution>
                <id>default-compile</id>
                <configuration>
                  <compilerArgs combine.children="append"><arg>${errorprone.flags} ${nullaway.flags}</arg></compilerArgs>
                </configuration>
              </execution>
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <compilerArgs combine.children="append"><arg>${errorprone.flags} -Xep:NullAway:OFF -XepOpt:NullAway:AnnotatedPackages=dev.stator</arg></compilerArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
