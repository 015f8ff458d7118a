package dev.stator.api.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.stator.api.harness.Conformance;
import dev.stator.api.harness.RawClient;
import dev.stator.api.harness.Tables;
import dev.stator.api.vector.VectorTable;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.CreateTableRequest;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.LocalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.Projection;
import software.amazon.awssdk.services.dynamodb.model.ProjectionType;
import software.amazon.awssdk.services.dynamodb.model.ProvisionedThroughput;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.StreamViewType;
import software.amazon.awssdk.services.dynamodb.model.Tag;
import software.amazon.awssdk.services.dynamodb.model.TimeToLiveStatus;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/** Migrations between two tables of the shared server. */
@Slow
@Conformance
class MigrateTest {
  private final DynamoDbClient dynamo;
  private final RawClient raw;
  private final Tables tables;
  private TestTable source;
  private TestTable target;
  private Path state;

  MigrateTest(DynamoDbClient dynamo, RawClient raw, Tables tables) {
    this.dynamo = dynamo;
    this.raw = raw;
    this.tables = tables;
  }

  @BeforeEach
  void chooseNames(@TempDir Path directory) {
    source = new TestTable(dynamo, tables.newName());
    target = new TestTable(dynamo, tables.newName());
    state = directory.resolve("state.json");
  }

  @Test
  void copiesTheDefinitionAndFollowsWritesUntilTheCutOver() throws IOException {
    source.create(MigrateTest::withIndexesTagsAndStream).fill(100);
    dynamo.updateTimeToLive(r ->
        r.tableName(source.name())
            .timeToLiveSpecification(s -> s.enabled(true).attributeName("expires")));
    try (var _ = new RandomWriter(source, 120);
        var run = migrate()) {
      run.awaitLog("Applying the stream");
      source.put(500, "written after the scan");
      Await.until("the write arrives", () -> target.has(500));
    }
    assertEquals(TimeToLiveStatus.DISABLED, target.ttl().timeToLiveStatus());
    source.delete(500);

    var summary = new ObjectMapper().readTree(migrate("--cut-over", "--json").expectExit(0));

    assertEquals(source.items(), target.items());
    assertTrue(summary.path("complete").asBoolean());
    assertEquals(source.items().size(), summary.at("/comparison/targetItems").asInt());
    assertEquals("expires", target.ttl().attributeName());
    assertEquals(definition(source), definition(target));

    source.put(501, "written after the cut-over");
    migrate("--cut-over").expectExit(0);
    assertFalse(target.has(501));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void keepsTheOldTableCurrentAndReturnsToIt(boolean hasStream) throws IOException {
    source.create(hasStream ? MigrateTest::withIndexesTagsAndStream : _ -> {}).fill(30);
    dynamo.updateTimeToLive(r ->
        r.tableName(source.name())
            .timeToLiveSpecification(s -> s.enabled(true).attributeName("expires")));
    var json = new ObjectMapper();
    var forward =
        json.readTree(
            migrate("--enable-stream", "--cut-over", "--keep-way-back", "--json").expectExit(0));
    assertTrue(forward.path("wayBack").asBoolean());
    var saved = json.readTree(state.toFile());
    for (var shard : saved.at("/reverse/shards")) {
      assertFalse(
          shard.path("applied").asBoolean(), "The end was found by reading the copy's records");
      ((ObjectNode) shard).putNull("cursor"); // As if the iterator had expired.
    }
    json.writeValue(state.toFile(), saved);

    target.put(1, "large", AttributeValue.fromS("x".repeat(400_000)));
    try (var run = migrate("--enable-stream", "--reverse")) {
      run.awaitLog("Caught up");
      target.put(500, "written while the command runs");
      Await.until("the write arrives", () -> source.has(500));
    }
    target.delete(2);
    var reverse = json.readTree(migrate("--reverse", "--cut-over", "--json").expectExit(0));

    assertTrue(source.items().equals(target.items()), "The tables differ");
    assertEquals(3, reverse.path("appliedChanges").asInt());
    assertEquals(source.name(), reverse.at("/target/table").asText());
  }

  @Test
  void copiesVectorIndexes() {
    var from = new VectorTable(source.name(), VectorTable.api(raw)).create("COSINE", "EUCLIDEAN");
    from.put(0, 20);
    var to = from.copy(target.name());

    migrate("--scan-only").expectExit(0);

    to.awaitSearches("COSINE");
    to.awaitSearches("EUCLIDEAN");
  }

  private static void withIndexesTagsAndStream(CreateTableRequest.Builder table) {
    var capacity =
        ProvisionedThroughput.builder()
            .readCapacityUnits(4_000L)
            .writeCapacityUnits(3_000L)
            .build();
    var projection =
        Projection.builder().projectionType(ProjectionType.INCLUDE).nonKeyAttributes("x").build();
    table
        .attributeDefinitions(Stream.of("pk:S", "sk:B", "v:S").map(Tables::attribute).toList())
        .billingMode(BillingMode.PROVISIONED)
        .provisionedThroughput(capacity)
        .globalSecondaryIndexes(
            GlobalSecondaryIndex.builder()
                .indexName("global")
                .keySchema(Tables.keySchema("v"))
                .projection(projection)
                .provisionedThroughput(capacity)
                .build())
        .localSecondaryIndexes(
            LocalSecondaryIndex.builder()
                .indexName("local")
                .keySchema(Tables.keySchema("pk", "v"))
                .projection(projection)
                .build())
        .tags(Tag.builder().key("team").value("music").build())
        .streamSpecification(s -> s.streamEnabled(true).streamViewType(StreamViewType.OLD_IMAGE));
  }

  private List<Object> definition(TestTable table) {
    var description = table.describe();
    var global = description.globalSecondaryIndexes().getFirst();
    return List.of(
        description.keySchema(),
        Set.copyOf(description.attributeDefinitions()),
        description.provisionedThroughput(),
        description.streamSpecification(),
        global.keySchema(),
        global.projection(),
        global.provisionedThroughput(),
        description.localSecondaryIndexes().getFirst().keySchema(),
        dynamo.listTagsOfResource(r -> r.resourceArn(description.tableArn())).tags());
  }

  @Test
  void getRecordsMarksEachPageThatIsNotTheLast(DynamoDbStreamsClient streams) {
    source.create(MigrateTest::withIndexesTagsAndStream);
    source.put(1, "first");
    source.put(1, "second");
    String arn = source.describe().latestStreamArn();
    var marks = new ArrayList<Boolean>();
    var described = streams.describeStream(r -> r.streamArn(arn));
    assertTrue(described.sdkHttpResponse().firstMatchingHeader("X-Stator-Time").isPresent());
    for (var shard : described.streamDescription().shards()) {
      var start =
          streams.getShardIterator(
              r -> r.streamArn(arn).shardId(shard.shardId()).shardIteratorType("TRIM_HORIZON"));
      for (int limit : List.of(1, 2)) {
        var page = streams.getRecords(r -> r.shardIterator(start.shardIterator()).limit(limit));
        if (!page.records().isEmpty()) {
          marks.add(
              page.sdkHttpResponse().firstMatchingHeader("X-Stator-More-Records").isPresent());
        }
      }
    }
    assertEquals(List.of(true, false), marks);
  }

  @Test
  void enablesAStreamOnlyWhenAsked() {
    source.create(_ -> {}).fill(10);
    migrate().expectExit(1);
    assertNull(source.describe().latestStreamArn());
    assertThrows(ResourceNotFoundException.class, target::describe);

    try (var run = migrate("--enable-stream")) {
      run.awaitLog("Caught up");
    }
    source.put(3, "changed");
    migrate("--cut-over").expectExit(0);
    assertEquals(source.items(), target.items());
    assertNull(target.describe().latestStreamArn());
  }

  @Test
  void rejectsANonEmptyTargetAndTheSourceAsTarget() {
    source.create(_ -> {}).fill(2);
    target.create(_ -> {}).put(7, "mine");
    migrate("--enable-stream").expectExit(1);
    assertEquals(1, target.items().size());
    assertNull(source.describe().latestStreamArn());

    target = source;
    migrate("--scan-only").expectExit(2);
  }

  @Test
  void theComparisonNamesTheKeysThatDiffer() {
    source.create(_ -> {}).fill(30);
    migrate("--scan-only").expectExit(0);
    target.delete(1);
    target.put(2, "changed");
    target.put(40, "added");
    dynamo.updateTimeToLive(r ->
        r.tableName(source.name())
            .timeToLiveSpecification(s -> s.enabled(true).attributeName("expires")));
    target.put(
        41, "expires", AttributeValue.fromN(Long.toString(Instant.now().getEpochSecond() - 60)));

    assertEquals(
        """
        The tables differ: 30 items in the source, 31 in the target.
        Ignored 1 expired items that only one table has.
          missing   {"pk":{"S":"k1"},"sk":{"B":"/wE="}}
          different {"pk":{"S":"k2"},"sk":{"B":"/wI="}}
          extra     {"pk":{"S":"k40"},"sk":{"B":"/yg="}}
        """,
        migrate("--compare-only").expectExit(3));
  }

  private MigrateRun migrate(String... options) {
    var arguments = new ArrayList<>(List.of(raw.commandLine(options)));
    arguments.stream()
        .filter(argument -> argument.startsWith("--security-dir="))
        .findFirst()
        .ifPresent(argument -> arguments.add("--source-" + argument.substring(2)));
    arguments.addAll(
        List.of(
            source.name(),
            "--source-endpoint=" + raw.endpoint(),
            "--target-table=" + target.name(),
            "--state=" + state,
            "--quiet-period=0",
            "--workers=3"));
    return new MigrateRun(arguments.toArray(String[]::new));
  }
}
