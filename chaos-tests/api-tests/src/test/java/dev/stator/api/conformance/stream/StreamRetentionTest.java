package dev.stator.api.conformance.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.harness.RawAnswer;
import dev.stator.api.harness.RawClient;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Slow;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that keeps streams for seconds. */
@Slow
class StreamRetentionTest {
  private final LocalStator cluster = LocalStator.singleNode("--stream-retention-ms", "3000");
  private final RawClient client = new RawClient(cluster.endpoint());

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void whatIsOldIsForgottenUnlessATriggerNeedsIt(@TempDir Path folder) throws IOException {
    for (var table : List.of("Kept", "Disabled", "Deleted", "Triggered")) {
      call(
              "CreateTable",
              table,
              ",'AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'}],'KeySchema':[{'AttributeName':'p',"
                  + "'KeyType':'HASH'}],'BillingMode':'PAY_PER_REQUEST','StreamSpecification':{'StreamEnabled':true,"
                  + "'StreamViewType':'KEYS_ONLY'}")
          .ok();
      Await.until("active", () -> call("DescribeTable", table, "").text().contains("\"ACTIVE\""));
    }
    assertEquals(4, streams());
    var event = folder.resolve("missing/event");
    addTrigger("cat >'%s'".formatted(event));
    var start = firstNumber("Kept");
    var undelivered = firstNumber("Triggered");
    call("PutItem", "Triggered", ",'Item':{'p':{'S':'late'}}").ok();
    call("PutItem", "Kept", ",'Item':{'p':{'S':'a'}}").ok();
    call("UpdateTable", "Disabled", ",'StreamSpecification':{'StreamEnabled':false}").ok();
    call("DeleteTable", "Deleted", "").ok();
    Await.until("the enabled streams are left", () -> streams() == 2);
    Await.until("the change is gone", () -> !firstNumber("Kept").equals(start));

    assertEquals(undelivered, firstNumber("Triggered"));
    Files.createDirectory(event.getParent());
    Await.until(
        "the delivered change is gone", () -> !firstNumber("Triggered").equals(undelivered));
    assertTrue(Files.readString(event).contains("late"));
  }

  private void addTrigger(String handler) {
    var command = TestProcess.stator("trigger", "add", "Triggered", "--command", handler);
    command.environment().put("AWS_ENDPOINT_URL", cluster.endpoint().toString());
    var result = TestProcess.run(command);
    assertEquals(0, result.exitCode(), result.output());
  }

  private int streams() {
    return stream("ListStreams", "{}").split("StreamArn", -1).length - 1;
  }

  /** Returns the position from which a table's stream can be read. */
  private String firstNumber(String table) {
    var arn = member("LatestStreamArn", call("DescribeTable", table, "").text());
    return member(
        "StartingSequenceNumber", stream("DescribeStream", "{\"StreamArn\":\"" + arn + "\"}"));
  }

  private static String member(String name, String json) {
    return json.replaceAll("(?s).*\"" + name + "\":\"([^\"]*)\".*", "$1");
  }

  private String stream(String operation, String json) {
    return client.callStreams(operation, json).text();
  }

  private RawAnswer call(String operation, String table, String members) {
    var json = "{'TableName':'" + table + "'" + members + "}";
    return client.call(operation, json.replace('\'', '"'));
  }
}
