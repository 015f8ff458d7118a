package dev.stator.deploy.role;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Flags and variables: precedence, spellings and validation. */
class SettingsTest extends RoleFixture {
  @Test
  void cpuIsANumberOfCoresOrThousandths() {
    variables.put("STATOR_CPU", "250m");
    assertTrue(check(ROUTER).out().contains("# cpu: 0.25 of "));
    assertTrue(check(ROUTER + " --cpu .5").out().contains("# cpu: 0.5 of "));
    for (String invalid : List.of("0", "0m", "1,5", "1.5m", "NaN", "50%")) {
      check(ROUTER + " --cpu " + invalid).assertMessage(2, "a positive number of cores");
    }
  }

  @Test
  void flagsOverrideVariablesWhichOverrideTheFile() throws IOException {
    write("conf", "port = 1\nregion = file\nlag = real");
    variables.putAll(
        Map.of(
            "STATOR_CONFIG",
            "conf",
            "STATOR_PORT",
            "2",
            "STATOR_REGION",
            "\"env\"\r",
            "STATOR_LAG",
            ""));
    var result = check("local --port 3");
    assertEquals("3", result.value("port"));
    assertEquals("env", result.value("region"));
    assertEquals("real", result.value("lag"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          local --port x --port=+081                   | port | 81
          local --in-memory true                       | in-memory | true
          local --in-memory --in-memory=false          | in-memory | false
          local --region -x                            | region | -x
          local --region=--x                           | region | --x
          local --region @pom.xml                      | region | @pom.xml
          local --host=                                | host | 127.0.0.1
          local --log JSON                             | log | json
          local --log pretty                           | log | pretty
          local --log                                  | log | plain
          local --log-level info                       | log-level | INFO
          local --log-level Warn                       | log-level | WARNING
          local --log-level DEBUG                      | log-level | FINE
          local --log-level 300                        | log-level | FINEST
          local --account 1111-2222-3333               | account | 111122223333
          local --expiry-interval-ms 1.5s              | expiry-interval-ms | 1500
          local -jar DynamoDBLocal.jar -inMemory -sharedDb | in-memory | true
          local -Djava.library.path=lib -Xmx1G -port 9 | port | 9
          local --cors https://App.example:443/        | cors | https://app.example
          local -cors https://app.example              | cors | https://app.example
          local --cors --port 9                        | cors | *
          local --trusted-proxies 10.0.0.0/8,10.1.1.1  | trusted-proxies | 10.0.0.0/8,10.1.1.1/32
          local --object-store s3://b/p/               | object-store | s3://b/p/
          local --object-store-path-style --port 9     | object-store-path-style | true
          local --audit-log -                          | audit-log | -
          local -cors * -disableTelemetry -port=9      | port | 9
          local -dbPath db -optimizeDbBeforeStartup -delayTransientStatuses | in-memory | false
          local --memory 2g                            | memory | 2GiB
          local --memory 512M                          | memory | 512MiB
          local --memory 1.5Gi                         | memory | 1536MiB
          local --memory 2GB                           | memory | 1907MiB
          local --memory Small                         | memory | small
          control-plane --members= --rejoin false      | rejoin | false
          storage-node --az A --control-plane 1, --min-free-disk-bytes -1  | min-free-disk-bytes | -1
          storage-node --az A --control-plane 1 --replicas-max 64 | replicas-max | 64
          storage-node --az A --control-plane 1 --min-free-disk-bytes 2KiB | min-free-disk-bytes | 2048
          """)
  void acceptsEverySpellingOfAFlag(String commandLine, String name, String value) {
    assertEquals(value, check(commandLine).value(name));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          local --data                         | 2 | --data needs a value
          storage-node --az A --control-plane 1 --replicas-max 1025 | 2 | a number from 1 to 1024
          local --data=                        | 2 | --data needs a value
          local -dbPath -sharedDb              | 2 | --data needs a value
          local db                             | 2 | Unexpected argument 'db'
          local --prot 1                       | 2 | Unknown setting --prot.
          local --port=eight                   | 2 | --port must be a port from 0 to 65535, not 'eight'.
          local --port x --metrics-port 70000  | 2 | --metrics-port must be a port
          local --log-level loud               | 2 | --log-level must be off, error
          local --memory 2048                  | 2 | --memory must be auto, small or a size with a unit
          local --memory 100m                  | 2 | memory must be at least 512MiB, not 100MiB
          local --account 12                   | 2 | --account must be 12 digits
          local --expiry-interval-ms 1.000     | 2 | whole number of milliseconds
          local --split-new-tables 3           | 2 | power of two
          local -inMemory -dbPath db           | 2 | exclude each other
          local --single-node --lag real       | 2 | Remove --lag or --single-node
          control-plane --in-memory            | 2 | Unknown setting --in-memory
          storage-node --az A --control-plane 1 --in-memory | 2 | Unknown setting --in-memory
          local --namespaces                   | 2 | Add --in-memory
          local --namespaces --in-memory --secure | 2 | a secure server cannot
          local --namespaces --in-memory --regions us-east-1,eu-west-1 | 2 | works in one region
          local --config absent                | 2 | absent does not exist
          local --config .                     | 2 | is a directory
          local --host localhost:8000          | 2 | without a scheme or port
          local --host 0.0.0.0                 | 1 | add --insecure
          local --port 9 --metrics-port 9      | 1 | are both 9
          local --data /dev/null/db            | 1 | /dev/null is not a writable directory
          control-plane --data /dev/null/db    | 1 | Mount its disk read-write
          router --control-plane localhost     | 2 | must be a list of host:port
          storage-node --control-plane 1       | 2 | --az is missing. Add --az ZONE
          control-plane --id a/b               | 2 | id must consist of
          control-plane --members c1=h:x:1     | 2 | id=host:raft-port:service-port
          control-plane --election-timeout-ms 2m | 2 | must be 100 to 60000
          """)
  void rejectsInvalidSettingsWithoutCreatingFiles(
      String commandLine, int exitCode, String message) {
    check(commandLine).assertMessage(exitCode, message);
    assertEquals(0, directory.toFile().list().length);
  }

  @Test
  void reportsAPortInUseWithoutCreatingFiles() throws IOException {
    try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      run("local --port 0 --metrics-port " + taken.getLocalPort())
          .assertMessage(1, "another port with --metrics-port");
    }
    assertEquals(0, directory.toFile().list().length);
  }

  @Test
  void namesAMisspeltOrInvalidVariable() {
    variables.put("STATOR_DATA_DIR", "db");
    check("local").assertMessage(0, "STATOR_DATA_DIR is ignored");
    variables.put("STATOR_PORT", "eight");
    check("local").assertMessage(2, "STATOR_PORT must be a port");
  }

  @Test
  void ignoresKubernetesServiceLinks() {
    String link = "tcp://127.0.0.1:80";
    variables.putAll(
        Map.of(
            "STATOR_PORT",
            link,
            "STATOR_METRICS_PORT",
            link,
            "STATOR_PORT_80_TCP",
            link,
            "STATOR_PORT_80_TCP_PORT",
            "80",
            "STATOR_SERVICE_HOST",
            "127.0.0.1",
            "STATOR_SERVICE_PORT",
            "80"));
    assertEquals("8000", check("local").value("port"));
    assertEquals("", check("local").err());
    assertEquals("7100", check("control-plane").value("service-port"));
    variables.put("STATOR_SERVICE_PORT", "7200");
    assertEquals("7200", check("control-plane").value("service-port"));
  }

  @Test
  void childrenOfClusterStartInheritOnlyClusterWideSettings() {
    variables.putAll(
        Map.of(
            "STATOR_PARENT_COMMAND",
            "cluster",
            "STATOR_CONFIG",
            "absent",
            "STATOR_REJOIN",
            "true",
            "STATOR_LOG",
            "json"));
    assertEquals("false", check("control-plane").value("rejoin"));
    assertEquals("json", check("control-plane").value("log"));
  }

  @Test
  void precedenceDecidesBetweenInMemoryAndData() throws IOException {
    write("db/unrelated", "");
    assertEquals("true", check("local --in-memory", "data = db").value("in-memory"));
    check("local --in-memory", "data = db").assertMessage(0, "data is ignored");
    check("local --data new", "in-memory").assertMessage(0, "in-memory is ignored");
  }

  @Test
  void theImageChangesOnlyTheDefaultsOfLocalMode() throws IOException {
    variables.put("STATOR_CONTAINER_VOLUME", path("volume"));
    assertEquals(path("volume"), check("local").value("data"));
    assertEquals(path("db"), check("local", "data = db").value("data"));
    assertEquals("0.0.0.0", check("local -inMemory").value("host"));
    check(ROUTER + " --host 0.0.0.0").assertMessage(1, "add --insecure");
    variables.put("STATOR_HOST_NETWORK", "true");
    assertEquals("127.0.0.1", check("local").value("host"));
    check("local --host 0.0.0.0").assertMessage(1, "add --insecure");
    write("stator-data/node-a/identity", "");
    write("stator-data/control-plane/member", "");
    assertEquals(path("stator-data"), check("local").value("data"));
  }
}
