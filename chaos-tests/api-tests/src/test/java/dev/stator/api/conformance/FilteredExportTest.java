package dev.stator.api.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.stator.api.harness.Conformance;
import dev.stator.api.harness.ExportFiles;
import dev.stator.api.harness.OneLayout;
import dev.stator.api.harness.RawAnswer;
import dev.stator.api.harness.RawClient;
import dev.stator.api.harness.StoreDirectory;
import dev.stator.api.harness.Tables;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.store.ObjectStoreConfig;
import dev.stator.archive.store.ObjectStores;
import dev.stator.testing.Await;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.ExportDescription;
import software.amazon.awssdk.services.dynamodb.model.ExportStatus;

/** Sends JSON, because the Java SDK lacks FilterSpecification. All exports are started at once. */
@Conformance
@OneLayout
class FilteredExportTest {
  private static final String BUCKET = "filtered-export-test";
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String BY_KEY =
      """
      {'KeyConditionExpression':'p = :p AND s >= :s','FilterExpression':'#v <> :v',
       'ExpressionAttributeNames':{'#v':'v'},
       'ExpressionAttributeValues':{':p':{'S':'b'},':s':{'N':'2'},':v':{'N':'13'}}}\
      """;

  private final RawClient raw;
  private final DynamoDbClient dynamo;
  private final ObjectStore bucket;
  private final String table;
  private final String arn;
  private final String byKey;
  private final String byFilter;
  private final String noKey;
  private final String changes;

  FilteredExportTest(RawClient raw, DynamoDbClient dynamo, Tables tables, StoreDirectory store)
      throws IOException {
    this.raw = raw;
    this.dynamo = dynamo;
    this.bucket = new ObjectStores(ObjectStoreConfig.directory(store.root())).bucket(BUCKET);
    this.table = tables.create("p:S", "s:N");
    List.of("a", "b", "bb")
        .forEach(p -> IntStream.rangeClosed(1, 4).forEach(s -> put(p, s, 10 + s)));
    this.arn = ExportFiles.enablePitr(dynamo, table);
    long from = nextMillis(0);
    put("a", 1, 99);
    put("a", 4, 1);
    put("b", 5, 15);
    for (int s : List.of(1, 4)) {
      raw.call(
              "DeleteItem",
              json("{'TableName':'%s','Key':{'p':{'S':'bb'},'s':{'N':'%d'}}}", table, s))
          .ok();
    }
    long to = nextMillis(from + 1_000);
    this.byKey = start(BY_KEY, ",'ClientToken':'" + table + "'");
    this.byFilter =
        start(
            "{'FilterExpression':'s = :s','ProjectionExpression':'p, v',"
                + "'ExpressionAttributeValues':{':s':{'N':'1'}}}",
            "");
    this.noKey =
        start(
            "{'KeyConditionExpression':'p = :p','ExpressionAttributeValues':{':p':{'S':'c'}}}", "");
    this.changes =
        start(
            "{'FilterExpression':'v >= :v','ProjectionExpression':'v',"
                + "'ExpressionAttributeValues':{':v':{'N':'14'}}}",
            ",'ExportType':'INCREMENTAL_EXPORT','IncrementalExportSpecification':{'ExportFromTime':%s,'ExportToTime':%s}"
                .formatted(BigDecimal.valueOf(from, 3), BigDecimal.valueOf(to, 3)));
  }

  @Test
  void aKeyConditionAndAFilterSelectItems() throws IOException {
    assertEquals(List.of("b 2 12", "b 4 14", "b 5 15"), lines(byKey, "/Item"));
    assertEquals(List.of(), lines(noKey, "/Item"));
  }

  @Test
  void aFilterAloneCanNameKeysAndAProjectionCanOmitThem() throws IOException {
    assertEquals(List.of("a - 99", "b - 11"), lines(byFilter, "/Item"));
  }

  @Test
  void anIncrementalExportTestsTheNewImageOrTheOldImageOfADeletedItem() throws IOException {
    assertEquals(
        List.of("a 1 - / - - 11 / - - 99", "b 5 - / - - - / - - 15", "bb 4 - / - - 14 / - - -"),
        lines(changes, "/Keys", "/OldImage", "/NewImage"));
  }

  @Test
  void theFilterIsDescribedAndBelongsToTheToken() throws IOException {
    assertEquals(JSON.readTree(json(BY_KEY)), describedFilter(byKey));
    String token = ",'ClientToken':'" + table + "'";
    assertEquals(byKey, start(BY_KEY, token));
    assertEquals("ExportConflictException", request(BY_KEY.replace("13", "14"), token).errorType());
    assertEquals("ExportConflictException", request("{}", token).errorType());
  }

  @Test
  void valuesCanBeMuchLargerThanAProperty() throws IOException {
    String values =
        IntStream.range(0, 5)
            .mapToObj(i -> "':x%d':{'S':'%s'},".formatted(i, Integer.toString(i).repeat(400_000)))
            .collect(Collectors.joining());
    String filter =
        "{'FilterExpression':'v IN (:x0, :x1, :x2, :x3, :x4, :v)','ExpressionAttributeValues':{"
            + values
            + "':v':{'N':'99'}}}";
    String export = start(filter, "");
    assertEquals(List.of("a 1 99"), lines(export, "/Item"));
    assertEquals(JSON.readTree(json(filter)), describedFilter(export));
    request(filter.replace(":v)", ":v, :x0, :x0, :x0)"), "")
        .invalid(
            "Invalid FilterSpecification: The expressions exceed 3 MB when each use of a value is counted");
  }

  @Test
  void invalidFiltersAreRejected() {
    request(BY_KEY.replace("'#v':'v'", "'#v':'s'"), "")
        .invalid(
            "Filter Expression can only contain non-primary key attributes: Primary key attribute: s");
    request(BY_KEY.replace("p = :p", "q = :p"), "")
        .invalid("Query condition missed key schema element: p");
    request(BY_KEY.replace("'#v':'v'", "'#v':'" + "v".repeat(251) + "'"), "")
        .invalid("Invalid FilterExpression: An attribute name has more than 250 bytes");
    request(
            "{'FilterExpression':'" + String.join(" OR ", Collections.nCopies(151, "a=b")) + "'}",
            "")
        .invalid(
            "Invalid FilterExpression: The expression contains too many operators; operator count: 301");
    for (String filter :
        List.of(
            "{'FilterExpression':'a ='}",
            "{'ProjectionExpression':''}",
            "{'ExpressionAttributeNames':{'#a':'a'}}",
            BY_KEY.replace("#v <> :v", "attribute_exists(#v)"))) {
      assertEquals("ValidationException", request(filter, "").errorType(), filter);
    }
  }

  /** Returns p, s and v of the given images of each line. */
  private List<String> lines(String export, String... images) throws IOException {
    var done = ExportFiles.awaitEnd(dynamo, ExportDescription.builder().exportArn(export).build());
    assertEquals(ExportStatus.COMPLETED, done.exportStatus(), done::toString);
    var lines = new ArrayList<String>();
    for (String line : ExportFiles.read(bucket, done.exportManifest()).lines()) {
      var parts = new ArrayList<String>();
      for (String pointer : images) {
        var image = JSON.readTree(line).at(pointer);
        parts.add(
            String.join(
                " ",
                image.at("/p/S").asText("-"),
                image.at("/s/N").asText("-"),
                image.at("/v/N").asText("-")));
      }
      lines.add(String.join(" / ", parts));
    }
    assertEquals(lines.size(), done.itemCount());
    return lines.stream().sorted().toList();
  }

  private JsonNode describedFilter(String export) throws IOException {
    return JSON.readTree(raw.call("DescribeExport", json("{'ExportArn':'%s'}", export)).text())
        .at("/ExportDescription/FilterSpecification");
  }

  private String start(String filter, String more) throws IOException {
    var answer = request(filter, more);
    answer.ok();
    return JSON.readTree(answer.text()).at("/ExportDescription/ExportArn").asText();
  }

  private RawAnswer request(String filter, String more) {
    return raw.call(
        "ExportTableToPointInTime",
        json(
            "{'TableArn':'%s','S3Bucket':'%s','FilterSpecification':%s%s}",
            arn, BUCKET, filter, more));
  }

  private void put(String p, int s, int v) {
    raw.call(
            "PutItem",
            json(
                "{'TableName':'%s','Item':{'p':{'S':'%s'},'s':{'N':'%d'},'v':{'N':'%d'}}}",
                table, p, s, v))
        .ok();
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private static String json(String template, Object... arguments) {
    return template.formatted(arguments).replace('\'', '"');
  }

  /** Returns a millisecond after all earlier writes, once the clock has passed it. */
  private static long nextMillis(long earliest) {
    long next = Math.max(earliest, System.currentTimeMillis() + 1);
    Await.until("the clock passes " + next, () -> System.currentTimeMillis() > next);
    return next;
  }
}
