package dev.stator.api.authorization;

import static dev.stator.api.authorization.User.allow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import dev.stator.testing.TestProcess;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The permissions of the console's cluster, trigger and schedule endpoints, and of the router
 * behind them.
 */
@Slow
@ExtendWith(SecureServer.Resolver.class)
class ConsoleClusterAccessTest {
  private static final String VIEW = allow("stator:ViewStatus", "*");
  private static final String MANAGE_TRIGGERS = allow("stator:ManageTriggers", "*");

  private final SecureServer server;
  private final User user;
  private final HttpClient browser;
  private String cookie = "none=";

  ConsoleClusterAccessTest(SecureServer server) throws Exception {
    this.server = server;
    user = server.newUser();
    var tls = SSLContext.getInstance("TLS");
    tls.init(null, server.stator().trustManagers(), null);
    browser = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls).build();
    user.setPolicy(VIEW);
    var key = user.caller().credentials();
    expect(
        "\"signedIn\":true",
        "sign-in",
        "{'accessKeyId':'%s','secretAccessKey':'%s'}"
            .formatted(key.accessKeyId(), key.secretAccessKey()));
  }

  @AfterEach
  void close() {
    browser.close();
  }

  private String call(String endpoint, String json) throws Exception {
    var request =
        HttpRequest.newBuilder(server.stator().endpoint().resolve("/console/api/" + endpoint))
            .headers("X-Stator-Console", "1", "Content-Type", "application/json", "Cookie", cookie)
            .POST(BodyPublishers.ofString(json.replace('\'', '"')))
            .build();
    var response = browser.send(request, BodyHandlers.ofString());
    response.headers().firstValue("Set-Cookie").ifPresent(set -> cookie = set.split(";", 2)[0]);
    return response.body();
  }

  private String expect(String part, String endpoint, String json) throws Exception {
    String reply = call(endpoint, json);
    assertTrue(reply.contains(part), endpoint + ": " + reply);
    return reply;
  }

  @Test
  void viewingTheClusterAllowsNoChangesAndShowsNoKeys() throws Exception {
    Await.until(
        "the state is known",
        () -> expect("notice", "cluster/nodes", "{}").contains("\"notice\":null"));
    expect("\"state\":\"LEADER\"", "cluster/nodes", "{}");
    expect("\"routers\":[{", "cluster/nodes", "{}");
    expect("\"routers\" : 1", "slow-requests/list", "{}");
    expect("\"showsKeys\":false", "cluster/partitions", "{}");
    for (String action : List.of("split", "move", "transfer", "drain", "undrain")) {
      expect("perform: stator:ManageCluster", "cluster/" + action, "{'partition':1,'node':'n1'}");
    }
    for (String action : List.of("add", "pause", "resume", "remove")) {
      expect("perform: stator:ManageTriggers", "triggers/" + action, "{'table':'Music'}");
    }

    user.setPolicy(allow("stator:ManageCluster", "*"));
    expect("\"state\":\"DONE\"", "cluster/undrain", "{'node':'n1'}");
    expect("perform: stator:ViewStatus", "slow-requests/list", "{}");
  }

  @Test
  void monitoringShowsOnlyTablesThatTheUserMayDescribe() throws Exception {
    String hidden = server.newTable();
    String own = server.newTable();
    String describeOwn = allow("dynamodb:DescribeTable", SecureServer.arn(own));
    user.setPolicy(VIEW, describeOwn);
    Await.until("the event is recorded", () -> call("history/events", "{}").contains(own));
    expect("\"matching\":0", "history/events", "{'search':'%s'}".formatted(hidden));
    expect("'category' must be one of", "history/events", "{'category':'x'}");
    for (String endpoint : List.of("history/table", "history/events")) {
      expect("perform: dynamodb:DescribeTable", endpoint, "{'table':'%s'}".formatted(hidden));
      expect("perform: dynamodb:DescribeTable", endpoint, "{'table':'Missing'}");
    }

    user.setPolicy(describeOwn);
    expect("\"matching\":1,", "history/events", "{'table':'%s'}".formatted(own));
    expect("\"name\":\"ByTitle\"", "history/table", "{'table':'%s'}".formatted(own));
    expect("has no index x", "history/table", "{'table':'%s','index':'x'}".formatted(own));
    for (String endpoint : List.of("history/events", "history/node")) {
      expect("perform: stator:ViewStatus", endpoint, "{'node':'n1'}");
    }
  }

  /** No partition has this ID, so nothing is split. */
  @Test
  void aSplitAtKeyValuesNeedsPermissionToSeeThem() throws Exception {
    String split = "{'partition':999999,'at':'%s'}";
    String withValues = split.formatted("ff".repeat(20));
    user.setPolicy(allow("stator:ManageCluster", "*"));
    expect("perform: stator:ViewKeys", "cluster/split", withValues);
    expect("That key is in partition", "cluster/split", split.formatted("ff".repeat(13)));

    user.setPolicy(allow("stator:*", "*"));
    expect("That key is in partition", "cluster/split", withValues);
  }

  @Test
  void onlySchedulesOfTableBackupsCanBeChanged() throws Exception {
    String table = server.newTable();
    String schedule = "{'name':'%s','daily':'03:00','keepCount':1,%s}";
    String ofTable = schedule.formatted(table, "'tables':['" + table + "']");
    expect("\"clusterReadOnly\":true", "schedules/list", "{}");
    for (String action : List.of("add", "change", "remove")) {
      expect("perform: stator:ManageBackupSchedules", "schedules/" + action, ofTable);
    }

    user.setPolicy(allow("stator:ManageBackupSchedules", "*"));
    expect(
        "stator backup schedule add", "schedules/add", schedule.formatted(table, "'cluster':true"));
    assertEquals("{}", call("schedules/add", ofTable));
    for (String endpoint :
        List.of("schedules/list", "schedules/runs", "archives/list", "backups/cluster")) {
      expect("perform: stator:ViewStatus", endpoint, ofTable);
    }
    assertEquals("{}", call("schedules/remove", ofTable));
  }

  @Test
  void aTriggerDeliversOnlyWhileItsUserMayReadTheStream() throws Exception {
    String table = server.newTable();
    String fromHere =
        "{'Effect':'Allow','Action':'dynamodb:*','Resource':'*','Condition':{'IpAddress':{'aws:SourceIp':'127.0.0.0/8'},'Bool':{'aws:SecureTransport':'true'}}}";
    user.setPolicy(MANAGE_TRIGGERS, fromHere);
    try (var trigger = new AddedTrigger(table)) {
      trigger.awaitDelivery(trigger.put("first"));

      user.setPolicy(User.allowAllExcept("dynamodb:GetRecords"));
      trigger.put("second");
      trigger.awaitStop("may no longer read the stream");
      expect("\"state\":\"STOPPED\"", "triggers/list", "{'table':'%s'}".formatted(table));
      assertFalse(trigger.received.toString().contains("second"));
      user.setPolicy(fromHere);
      trigger.awaitDelivery("second");

      String denial =
          "{'Effect':'Deny','Principal':{'AWS':'%s'},'Action':'dynamodb:GetRecords','Resource':'*'}"
              .formatted(user.arn());
      String stream = "'ResourceArn':'%s'".formatted(server.streamArn(table));
      server
          .admin()
          .dynamo(
              "PutResourcePolicy",
              "{%s,'Policy':'%s'}".formatted(stream, User.policy(denial).replace("'", "\\'")))
          .ok();
      trigger.awaitStop("may no longer read the stream");
    }
  }

  @Test
  void aTriggerOfARoleKeepsItsSessionPolicyAndStopsWithTheRole() throws Exception {
    String table = server.newTable();
    var admin = server.admin();
    String trust =
        "{'Effect':'Allow','Principal':{'AWS':'%s'},'Action':'sts:AssumeRole'}"
            .formatted(user.arn());
    String role =
        admin
            .query(
                "iam:CreateRole", "RoleName", table, "AssumeRolePolicyDocument", User.policy(trust))
            .ok()
            .element("Arn");
    String all = User.policy(allow("*", "*"));
    admin
        .query("iam:PutRolePolicy", "RoleName", table, "PolicyName", "all", "PolicyDocument", all)
        .ok();
    String limit =
        admin
            .query("iam:CreatePolicy", "PolicyName", table, "PolicyDocument", all)
            .ok()
            .element("Arn");
    user.setPolicy(allow("sts:AssumeRole", "*"));
    var keys =
        user.caller()
            .query(
                "sts:AssumeRole",
                "RoleArn",
                role,
                "RoleSessionName",
                "web",
                "PolicyArns.member.1.arn",
                limit)
            .ok();
    expect(
        "assumed-role",
        "sign-in",
        "{'accessKeyId':'%s','secretAccessKey':'%s','sessionToken':'%s'}"
            .formatted(
                keys.element("AccessKeyId"),
                keys.element("SecretAccessKey"),
                keys.element("SessionToken")));
    try (var trigger = new AddedTrigger(table)) {
      trigger.awaitDelivery(trigger.put("first"));
      admin.query("iam:DeletePolicy", "PolicyArn", limit).ok();
      trigger.awaitStop("may no longer read the stream");
      admin.query("iam:DeleteRolePolicy", "RoleName", table, "PolicyName", "all").ok();
      admin.query("iam:DeleteRole", "RoleName", table).ok();
      trigger.awaitStop("has been deleted");
    }
  }

  /** A trigger that the signed-in user adds in the console, and its destination. */
  private final class AddedTrigger implements AutoCloseable {
    final List<String> received = new CopyOnWriteArrayList<>();
    private final String table;
    private final HttpServer destination;
    private final long id;

    AddedTrigger(String table) throws Exception {
      this.table = table;
      destination =
          HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      destination.createContext(
          "/",
          exchange -> {
            try (exchange) {
              received.add(
                  new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
              exchange.sendResponseHeaders(200, -1);
            }
          });
      destination.start();
      String add =
          "{'table':'%s','url':'http://127.0.0.1:%d/'}"
              .formatted(table, destination.getAddress().getPort());
      id = Long.parseLong(expect("{\"name\":\"t", "triggers/add", add).replaceAll("\\D", ""));
    }

    String put(String key) {
      server
          .admin()
          .dynamo(
              "PutItem",
              "{'TableName':'%s','Item':{'p':{'S':'%s'},'s':{'N':'1'}}}".formatted(table, key))
          .ok();
      return key;
    }

    void awaitDelivery(String key) {
      Await.until(key + " is delivered", () -> received.toString().contains(key));
    }

    void awaitStop(String reason) {
      Await.until("the trigger stops", () -> command("list", table).contains(reason));
    }

    private String command(String action, String argument) {
      var stator = server.stator();
      var result =
          TestProcess.run(
              stator.asAdministrator(
                  TestProcess.stator(
                      "trigger", action, argument, "--endpoint=" + stator.endpoint())));
      assertEquals(0, result.exitCode(), result.output());
      return result.output();
    }

    @Override
    public void close() {
      destination.stop(0);
      command("remove", "t" + id);
    }
  }

  /** The table stays empty, so the trigger sends nothing. */
  @Test
  void addingATriggerNeedsPermissionToReadThatStream() throws Exception {
    String table = server.newTable();
    String stream = server.streamArn(table);
    String list = "{'table':'%s'}".formatted(table);
    String add =
        "{'table':'%s','url':'%s/hook?secret','authorization':'Bearer secret'}"
            .formatted(table, server.stator().endpoint());

    user.setPolicy(VIEW, MANAGE_TRIGGERS, allow("dynamodb:*", SecureServer.arn(table)));
    expect("perform: dynamodb:DescribeStream", "triggers/add", add);
    user.setPolicy(VIEW, MANAGE_TRIGGERS, User.allowAllExcept("dynamodb:GetRecords"));
    expect("perform: dynamodb:GetRecords", "triggers/add", add);
    assertEquals("{\"triggers\":[]}", call("triggers/list", list));

    user.setPolicy(VIEW, MANAGE_TRIGGERS, allow("dynamodb:*", stream));
    String id = expect("{\"name\":\"t", "triggers/add", add).replaceAll("\\D", "");
    String listed = expect("\"sendsAuthorization\":true", "triggers/list", list);
    assertFalse(listed.contains("secret"), listed);

    expect("has no trigger", "triggers/remove", "{'table':'Other','trigger':%s}".formatted(id));
    expect("t" + id, "triggers/remove", "{'table':'%s','trigger':%s}".formatted(table, id));
    assertEquals("{\"triggers\":[]}", call("triggers/list", list));
  }
}
