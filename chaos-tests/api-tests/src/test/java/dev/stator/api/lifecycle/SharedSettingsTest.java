package dev.stator.api.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.client.HostPort;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.client.support.http.DynamoClient;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import dev.stator.testing.TestPorts;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator starts servers whose settings disagree, and corrects them without deleting data. */
@Slow
class SharedSettingsTest {
  private static final int API_OFFSET = 5;
  private static final String ARN = "arn:aws:dynamodb:eu-west-1:111122223333:table/Orders";

  @TempDir Path directory;

  private final List<Integer> ports = new ArrayList<>();
  private final Map<Integer, Server> servers = new HashMap<>();

  @AfterEach
  void stopAll() {
    servers.values().forEach(Server::close);
  }

  @Test
  void mistakesAreExplainedAndCorrectedByARestart() throws IOException {
    for (int i = 0; i < 4; i++) {
      ports.add(TestPorts.reserveRange(10));
    }
    String join = list(0, 1, 2);
    var first = server(0, join, "--az A --region eu-west-1 --account 111122223333");
    var second = server(1, join, "--az B");
    var third = server(2, list(0, 2, 3), "--az A");
    for (var server : List.of(first, third)) {
      server.awaitNotReady("this server lists the members .* Restart the server whose --join");
      server.process().awaitOutput("cannot start: this server lists the members");
    }

    third = server(2, join, "--az A");
    String zones = "The cluster has no partitions yet. Nodes by zone: \\{A=2, B=1}";
    third.awaitNotReady(zones);
    third.process().awaitOutput(zones);

    third = server(2, join, "--az C");
    servers.values().forEach(Server::awaitReady);
    assertFalse(third.process().output().contains("\tat "), third.process().output());
    call(
        1,
        "CreateTable",
        ",'BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'k','KeyType':'HASH'}],'AttributeDefinitions':[{'AttributeName':'k','AttributeType':'S'}]");
    IntStream.range(0, 3).forEach(this::awaitTable);
    awaitDoctor("no server reports a different setting");

    var added = router("--account 000000000000");
    added.awaitReady();
    added.process().awaitOutput("The router finds no tables");
    var failed = awaitDoctor("The router finds no tables");
    assertEquals(1, failed.exitCode(), failed.output());

    List.of(first, second, third).forEach(Server::close);
    router(""); // Without servers, it is ready only until it detects its isolation.
    awaitTable(3);
  }

  private Server server(int machine, String join, String flags) throws IOException {
    return start(
        machine,
        "server --join %s --internal-port %d --initial-partitions 1 --min-free-disk-bytes 0 %s"
            .formatted(join, ports.get(machine), flags));
  }

  private Server router(String flags) throws IOException {
    return start(3, ("router --control-plane " + list(0, 1, 2) + " " + flags).strip());
  }

  /** Replaces the machine's process, and keeps its directory. */
  private Server start(int machine, String command) throws IOException {
    var server =
        new Server(
            directory, "db" + machine, command + " --port " + (ports.get(machine) + API_OFFSET));
    var earlier = servers.put(machine, server);
    if (earlier != null) {
      earlier.close();
    }
    server.start();
    return server;
  }

  private String list(int... machines) {
    return IntStream.of(machines)
        .mapToObj(machine -> "127.0.0.1:" + ports.get(machine))
        .collect(Collectors.joining(","));
  }

  /** The doctor omits a router until that has connected to the leader in the background. */
  private TestProcess.Result awaitDoctor(String text) {
    var results = new ArrayList<TestProcess.Result>();
    Await.until(
        "the doctor reports: " + text,
        () -> {
          var result =
              TestProcess.run(
                  TestProcess.stator("doctor", "--json", "--control-plane", list(0, 1, 2)));
          System.out.println(result.output());
          results.add(result);
          return result.output().contains(text);
        });
    return results.getLast();
  }

  private void awaitTable(int machine) {
    Await.until(
        "db" + machine + " serves the table",
        () -> call(machine, "DescribeTable", "").contains(ARN));
  }

  private String call(int machine, String operation, String members) {
    var client =
        new DynamoClient(
            List.of(new HostPort("127.0.0.1", ports.get(machine) + API_OFFSET, false)),
            ClientSecurity.of(null),
            Duration.ofSeconds(30),
            Await.TIMEOUT);
    return client
        .call(operation, ("{'TableName':'Orders'" + members + "}").replace('\'', '"'))
        .body();
  }
}
