package dev.stator.api.authorization;

import static dev.stator.api.authorization.User.allow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.region.UnreplicatedWrites;
import dev.stator.client.HostPort;
import dev.stator.client.support.discovery.Routers;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;

/** {@code stator cluster verify --regions} on secure regions, while changes are in flight. */
@Soak
class VerifyRegionsAccessTest {
  private static final String VERIFY = allow("stator:VerifyRegions", "*");

  @Test
  void showsKeysOnlyWithThePermission() throws Exception {
    try (var stator =
            LocalStator.secure("--regions=us-east-1,eu-west-1", "--region-round-trip=80ms");
        var http =
            Apache5HttpClient.builder().tlsTrustManagersProvider(stator::trustManagers).build()) {
      var credentials = AwsBasicCredentials.create(stator.accessKeyId(), stator.secretAccessKey());
      var admin = new Caller(http, stator.endpoint(), credentials);
      createGlobalTable(admin);
      // One item collection that needs several calls.
      for (int batch = 0; batch < 160; batch++) {
        write(admin, "private-collection", batch * 25);
      }
      var user = User.create(admin, "operator");
      assertEquals(3, verify(stator, user).exitCode());

      user.setPolicy(VERIFY);
      var first = user.caller().call("Stator.CompareReplicas", "{'TableName':'Orders'}").ok();
      assertTrue(first.text("/NextToken").startsWith("sealed:"), first.body());
      var stop = new AtomicBoolean();
      var writer =
          CompletableFuture.runAsync(() -> {
            for (int i = 0; !stop.get(); i++) {
              write(admin, "busy" + i % 8, 0);
            }
          });
      var busy = verify(stator, user);
      stop.set(true);
      writer.get();
      assertEquals(0, busy.exitCode(), busy.output());

      var routers =
          new Routers(
              List.of(HostPort.parse(stator.endpoint().toString())),
              ClientSecurity.administrator(stator.securityDirectory()));
      UnreplicatedWrites.put(routers, "Orders", "p", "private-collection", "s", "999");
      var hidden = verify(stator, user);
      assertEquals(1, hidden.exitCode(), hidden.output());
      assertTrue(hidden.output().contains("eu-west-1: item variant 2"), hidden.output());
      assertFalse(hidden.output().contains("private"), hidden.output());

      user.setPolicy(VERIFY, allow("stator:ViewKeys", SecureServer.arn("Orders")));
      var shown = verify(stator, user).output();
      assertTrue(
          shown.contains("{\"p\":{\"S\":\"private-collection\"},\"s\":{\"S\":\"999\"}}"), shown);
    }
  }

  private static void createGlobalTable(Caller admin) {
    admin
        .dynamo(
            "CreateTable",
            """
            {'TableName':'Orders','BillingMode':'PAY_PER_REQUEST',
             'AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'},{'AttributeName':'s','AttributeType':'S'}],
             'KeySchema':[{'AttributeName':'p','KeyType':'HASH'},{'AttributeName':'s','KeyType':'RANGE'}]}
            """)
        .ok();
    awaitActive(admin, "/Table/TableStatus");
    admin
        .dynamo(
            "UpdateTable",
            "{'TableName':'Orders','ReplicaUpdates':[{'Create':{'RegionName':'eu-west-1'}}]}")
        .ok();
    awaitActive(admin, "/Table/Replicas/0/ReplicaStatus");
  }

  private static void awaitActive(Caller admin, String pointer) {
    Await.until(
        pointer + " is active",
        () ->
            admin
                .dynamo("DescribeTable", "{'TableName':'Orders'}")
                .json()
                .at(pointer)
                .asText()
                .equals("ACTIVE"));
  }

  private static void write(Caller admin, String partitionKey, int firstSortKey) {
    var puts =
        IntStream.range(firstSortKey, firstSortKey + 25)
            .mapToObj(i ->
                "{'PutRequest':{'Item':{'p':{'S':'%s'},'s':{'S':'%d'},'at':{'N':'%d'}}}}"
                    .formatted(partitionKey, i, System.currentTimeMillis()))
            .collect(Collectors.joining(","));
    admin.dynamo("BatchWriteItem", "{'RequestItems':{'Orders':[" + puts + "]}}").ok();
  }

  private static TestProcess.Result verify(LocalStator stator, User user) {
    var command = stator.asAdministrator(TestProcess.stator("cluster", "verify", "--regions"));
    command.environment().remove("STATOR_SECURITY_DIR");
    command.environment().put("AWS_ACCESS_KEY_ID", user.credentials().accessKeyId());
    command.environment().put("AWS_SECRET_ACCESS_KEY", user.credentials().secretAccessKey());
    return TestProcess.run(command);
  }
}
