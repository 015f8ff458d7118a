package dev.stator.router.console.tables;

import static dev.stator.router.security.identity.IamFixture.ACCOUNT;
import static dev.stator.router.security.identity.IamFixture.allow;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.datajob.JobProgress;
import dev.stator.model.error.RequestException;
import dev.stator.model.table.Derived;
import dev.stator.model.table.DistanceFunction;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.IndexSchema;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.VectorIndex;
import dev.stator.proto.cluster.IndexBuild;
import dev.stator.router.console.endpoint.ConsoleCall;
import dev.stator.router.console.endpoint.ConsoleEndpoint;
import dev.stator.router.console.endpoint.ConsoleInput;
import dev.stator.router.request.table.Tables;
import dev.stator.router.security.auth.Principal;
import dev.stator.router.security.auth.RequestAudit;
import dev.stator.router.security.auth.RequestOrigin;
import dev.stator.router.security.identity.Credential;
import dev.stator.router.security.identity.IamFixture;
import dev.stator.router.security.identity.IamFixture.Caller;
import dev.stator.router.support.memory.RequestMemory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the table endpoints return to users with different permissions. */
class TableEndpointsTest {
  private static final String REGION = "us-east-1";
  private static final String TABLE = "arn:aws:dynamodb:" + REGION + ":" + ACCOUNT + ":table/";
  private static final IndexBuild BACKFILL =
      new IndexBuild(ACCOUNT, REGION, "Music", "byYear", 25, 100, 1_000, "node-1 is down");

  private final Map<String, TableRecord> tables = new HashMap<>();
  private final TableNames names = new TableNames(new Tables(this::image));
  private final TableJobs jobs = new TableJobs(this::image, _ -> List.of(BACKFILL));
  private IamFixture iam;

  @BeforeEach
  void createTables(@TempDir Path directory) throws IOException {
    iam = new IamFixture(directory);
    var key = new KeyAttribute("pk", KeyType.S);
    var index = new IndexSchema("byYear", 2_000, true, List.of(key), 1, IndexProjection.ALL);
    for (String name : List.of("Music", "Orders", "old-music")) {
      var schema =
          new TableSchema(1_000 + tables.size(), 1, name, key, null)
              .changed(Derived.of(name.equals("Music") ? List.of(index) : List.of()));
      tables.put(
          ClusterImage.tableKey(ACCOUNT, REGION, name),
          new TableRecord(ACCOUNT, REGION, schema, TableRecord.Status.ACTIVE, 0, name, "{}"));
    }
  }

  @Test
  void theListNeedsListTablesAndSearchesWithoutCase() {
    var lister = iam.user("lister", allow("dynamodb:ListTables", TABLE + "*"));
    assertEquals(
        "{'total':3,'matching':2,'names':['Music']}",
        call(names, lister, "{'search':'mUS','limit':1}"));

    var viewer = iam.user("viewer", allow("stator:ViewStatus", "*"));
    var denial = assertThrows(RequestException.class, () -> call(names, viewer, "{}"));
    assertTrue(denial.getMessage().contains("dynamodb:ListTables"), denial.getMessage());
  }

  @Test
  void eachKindOfJobNeedsItsDescribePermission() {
    long startedMillis = 0;
    for (var kind : DataJob.Kind.values()) {
      store(job(kind, "Music", ++startedMillis));
      store(job(kind, "Orders", ++startedMillis));
    }
    assertEquals(List.of("VERIFY", "BACKUP"), kindsFor("DescribeBackup", "Music/backup/*"));
    assertEquals(List.of("EXPORT"), kindsFor("DescribeExport", "Music/export/*"));
    assertEquals(List.of("IMPORT"), kindsFor("DescribeImport", "Music/import/*"));
    var operations = "arn:aws:dynamodb:us-east-1:" + ACCOUNT + ":bulk-operation/*";
    var loader = iam.user("loader", allow("dynamodb:DescribeBulkOperation", operations));
    assertEquals(List.of("BULK_PUT", "BULK_PUT"), kinds(call(jobs, loader, "{}")));
    assertEquals(List.of("RESTORE", "BACKFILL"), kindsFor("DescribeTable", "Music"));
    assertEquals(List.of(), kindsFor("Scan", "*"));
  }

  @Test
  void theBackfillOfAVectorIndexIsAJob() {
    var index =
        new VectorIndex(
            7,
            "similar",
            "v",
            2,
            DistanceFunction.COSINE,
            IndexProjection.ALL,
            null,
            List.of(),
            true);
    var derived = Derived.NOTHING.withVectorIndexes(List.of(index));
    tables.replaceAll((_, table) ->
        new TableRecord(
            ACCOUNT,
            REGION,
            table.schema().changed(derived),
            table.status(),
            0,
            "id",
            table.definition(),
            1,
            "",
            1));

    assertEquals(List.of("BACKFILL"), kinds(call(jobs, iam.admin, "{}")));
  }

  @Test
  void internalErrorsNeedViewStatus() {
    store(
        job(DataJob.Kind.RESTORE, "Music", 1).with(JobProgress.NONE.waitingFor("node-2 is down")));
    store(job(DataJob.Kind.BACKUP, "Music", 2).end(new DataJob.Failure("Io", "node-3 is down"), 3));

    var hidden = call(jobs, iam.user("app", allow("dynamodb:*", "*")), "{}");
    assertEquals(List.of("RESTORE", "BACKFILL", "BACKUP"), kinds(hidden));
    assertFalse(hidden.contains("node-"), hidden);
    assertTrue(hidden.contains("'fraction':0.25,'items':25"), hidden);
    var shown = call(jobs, iam.admin, "{}");
    assertTrue(shown.matches(".*node-2.*node-1.*node-3.*"), shown);
  }

  @Test
  void runningJobsOfTheTableComeFirstAndTheReplyIsBounded() {
    store(job(DataJob.Kind.RESTORE, "Orders", 1));
    store(DataJob.start(DataJob.Kind.IMPORT, ACCOUNT, "eu-west-1", "Orders", 2, Map.of()));
    for (int i = 0; i < 250; i++) {
      store(job(DataJob.Kind.BACKUP, "Orders", 10 + i).end(null, 1_000));
    }
    var reply = call(jobs, iam.admin, "{'table':'Orders'}");
    assertEquals(200, kinds(reply).size());
    assertEquals("RESTORE", kinds(reply).getFirst());
    assertTrue(reply.endsWith("'total':251}"), reply);
    assertTrue(call(jobs, iam.admin, "{}").endsWith("'total':252}"));
  }

  private List<String> kindsFor(String operation, String resource) {
    var user = iam.user(operation, allow("dynamodb:" + operation, TABLE + resource));
    return kinds(call(jobs, user, "{}"));
  }

  private static List<String> kinds(String reply) {
    return Pattern.compile("'kind':'(\\w+)'")
        .matcher(reply)
        .results()
        .map(m -> m.group(1))
        .toList();
  }

  private static DataJob job(DataJob.Kind kind, String table, long startedMillis) {
    return DataJob.start(kind, ACCOUNT, REGION, table, startedMillis, Map.of());
  }

  private void store(DataJob job) {
    iam.setProperty(job.property(), job.encode());
  }

  private ClusterImage image() {
    return new ClusterImage("cluster", 1, Map.of(), new TreeMap<>(), tables)
        .withProperties(iam.map.propertySet());
  }

  /** In the request and the reply, ' stands for ". */
  private String call(ConsoleEndpoint.Handler handler, Caller caller, String json) {
    var identity = ((Credential) iam.router.find(caller)).identity();
    var user =
        new Principal(
            ACCOUNT,
            caller.keyId(),
            REGION,
            REGION,
            identity,
            RequestOrigin.UNKNOWN,
            RequestAudit.NONE);
    var body = ConsoleInput.parse(json.replace('\'', '"').getBytes(UTF_8));
    var call = new ConsoleCall(body, user, iam.router.authorizer, RequestMemory.unlimited());
    return handler.handle(call).toString().replace('"', '\'');
  }
}
