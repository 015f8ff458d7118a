package dev.stator.client.experiment.bench.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RequestTemplateTest {
  private static final RequestTemplate.TemplateSettings SETTINGS =
      new RequestTemplate.TemplateSettings(
          "127.0.0.1:8000",
          "bench",
          100,
          true,
          true,
          new ItemKeys(1_000, 1),
          1,
          3,
          false,
          0,
          /* returnsUnits= */ false);

  private static String write(RequestTemplate template, long id, long key, long sequence) {
    var out = ByteBuffer.allocate(template.length());
    template.setFieldAndLimit(7, 42);
    template.write(out, id, id, key, sequence);
    return new String(out.array(), StandardCharsets.US_ASCII);
  }

  @ParameterizedTest
  @EnumSource(value = Op.class, to = "SCAN")
  void isAWholeRequestWithValidJson(Op op) throws IOException {
    String request = write(RequestTemplate.of(op, SETTINGS), 7, 42, 99);
    int bodyAt = request.indexOf("\r\n\r\n") + 4;
    String body = request.substring(bodyAt);
    assertTrue(request.startsWith("POST / HTTP/1.1\r\nHost: 127.0.0.1:8000\r\n"));
    assertTrue(request.contains("X-Amz-Target: DynamoDB_20120810." + op.operation() + "\r\n"));
    assertTrue(request.contains("Content-Length: " + body.length() + "\r\n"));
    assertTrue(body.contains("\"k000000000000042\""));
    try (var json = new JsonFactory().createParser(body)) {
      while (json.nextToken() != null) {
        assertNotNull(json.currentToken());
      }
    }
  }

  @Test
  void aRetryIsTheSameRequestAndTheNextOperationIsNot() {
    var template = RequestTemplate.of(Op.PUT, SETTINGS);
    String first = write(template, 5, 1, 1);
    String other = write(template, 6, 1, 1);
    assertNotEquals(first, other);
    assertEquals(first, write(template, 5, 1, 1));
  }

  @Test
  void aTransactionHasItsOwnKeysAndTheInvocationIdAsItsToken() throws IOException {
    var template = RequestTemplate.of(Op.TRANSACT, SETTINGS);
    template.setFurtherKeys(new long[] {4, 5, 6});
    String request = write(template, 0x0123456789abcdefL, 4, 9);
    var body = new ObjectMapper().readTree(request.substring(request.indexOf("\r\n\r\n")));
    assertEquals("01234567-89ab-cdef-0123-456789abcdef", body.path("ClientRequestToken").asText());
    assertEquals(
        LongStream.of(4, 5, 6).mapToObj(RequestTemplate::partitionKey).toList(),
        body.findValues("pk").stream().map(key -> key.path("S").asText()).toList());
    assertEquals(
        Collections.nCopies(3, "000000000009"),
        body.findValues("s").stream().map(key -> key.path("S").asText()).toList());
  }

  @ParameterizedTest
  @EnumSource(names = {"BATCH_PUT", "BATCH_GET", "TRANSACT_GET"})
  void consecutiveItemsWrapAroundTheTable(Op op) throws IOException {
    var settings =
        new RequestTemplate.TemplateSettings(
            "h",
            "t",
            100,
            false,
            true,
            new ItemKeys(100, 10),
            1,
            3,
            false,
            77,
            /* returnsUnits= */ false);
    String request = write(RequestTemplate.of(op, settings), 1, 98, 0);
    var body = new ObjectMapper().readTree(request.substring(request.indexOf("\r\n\r\n")));
    assertEquals(
        LongStream.of(9, 9, 0).mapToObj(RequestTemplate::partitionKey).toList(),
        body.findValues("pk").stream().map(key -> key.path("S").asText()).toList());
    assertEquals(
        List.of(8, 9, 0),
        body.findValues("sk").stream().map(key -> key.path("S").asInt()).toList());
    assertEquals(Collections.nCopies(op.isWrite() ? 3 : 0, "77"), body.findValuesAsText("N"));
  }

  @Test
  void theItemHasTheSizeThatWasAskedFor() {
    var item = "\"Item\":{";
    String body = RequestTemplate.body(Op.PUT, SETTINGS);
    int size = 0;
    String text = body.substring(body.indexOf(item) + item.length());
    for (String attribute : text.split("},")) {
      String[] strings = attribute.split("\"");
      size += strings[1].length() + strings[5].length();
    }
    assertEquals(100, size);
  }

  @Test
  void conditionalPutsDemandPresenceUnlessEveryWriteIsNew() {
    var keyed =
        new RequestTemplate.TemplateSettings(
            "h",
            "t",
            100,
            false,
            true,
            new ItemKeys(1_000, 1),
            1,
            1,
            false,
            0,
            /* returnsUnits= */ false);
    assertTrue(
        RequestTemplate.body(Op.CONDITIONAL_PUT, SETTINGS).contains("attribute_not_exists(pk)"));
    assertTrue(RequestTemplate.body(Op.CONDITIONAL_PUT, keyed).contains("attribute_exists(pk)"));
  }

  @Test
  void theInvocationIdHasTheFormOfAUuid() {
    String request = write(RequestTemplate.of(Op.GET, SETTINGS), 0x0123456789abcdefL, 1, 1);
    String header = "amz-sdk-invocation-id: ";
    int at = request.indexOf(header) + header.length();
    String id = request.substring(at, request.indexOf('\r', at));
    assertEquals("01234567-89ab-cdef-0123-456789abcdef", id.toLowerCase(Locale.ROOT));
  }

  private static JsonNode ycsbRequest(Op op, long key) throws IOException {
    int size = RequestTemplate.overheadBytes(10, 10) + 1_000;
    var settings =
        new RequestTemplate.TemplateSettings(
            "h",
            "t",
            size,
            false,
            true,
            new ItemKeys(100, 10),
            10,
            1,
            false,
            0,
            /* returnsUnits= */ false);
    String request = write(RequestTemplate.of(op, settings), 1, key, 0);
    return new ObjectMapper().readTree(request.substring(request.indexOf("\r\n\r\n")));
  }

  @Test
  void aYcsbRecordHasTenFieldsAndAnUpdateWritesOne() throws IOException {
    var item = ycsbRequest(Op.PUT, 1).path("Item");
    for (int field = 0; field < 10; field++) {
      assertEquals(100, item.path("field" + field).path("S").asText().length());
    }
    int size =
        item.properties().stream()
            .mapToInt(each -> each.getKey().length() + each.getValue().path("S").asText().length())
            .sum();
    assertEquals(RequestTemplate.overheadBytes(10, 10) + 1_000, size);
    assertEquals(
        "SET s = :s, field7 = :v ADD c :one",
        ycsbRequest(Op.UPDATE, 1).path("UpdateExpression").asText());
  }

  @Test
  void aSelectReturnsAllAttributes() throws IOException {
    String statement = ycsbRequest(Op.SELECT, 1).path("Statement").asText();
    assertTrue(statement.startsWith("SELECT * FROM"), statement);
  }

  @Test
  void aRangeQueryStartsAtItsItemAndHasItsLimit() throws IOException {
    var query = ycsbRequest(Op.RANGE_QUERY, 35);
    assertEquals(42, query.path("Limit").asInt());
    assertEquals("k000000000000003", query.at("/ExpressionAttributeValues/:pk/S").asText());
    assertEquals("000000000000005", query.at("/ExpressionAttributeValues/:sk/S").asText());
  }

  @Test
  void insertedItemsAreAppendedToTheCollectionsInTurn() {
    var keys = new ItemKeys(100, 20);
    assertEquals(List.of(3L, 21L), List.of(keys.partition(108), keys.sort(108)));
    for (long item = 0; item < 300; item++) {
      assertEquals(item, keys.item(keys.partition(item), keys.sort(item)));
    }
  }

  @Test
  void theItemsOfACollectionDifferBySortKey() {
    var sorted =
        new RequestTemplate.TemplateSettings(
            "h",
            "t",
            100,
            false,
            true,
            new ItemKeys(1_000, 10),
            1,
            1,
            false,
            0,
            /* returnsUnits= */ false);
    String put = write(RequestTemplate.of(Op.PUT, sorted), 1, 123, 0);
    assertTrue(
        put.contains("\"pk\":{\"S\":\"k000000000000012\"},\"sk\":{\"S\":\"000000000000003\"}"));
    String query = write(RequestTemplate.of(Op.QUERY, sorted), 1, 123, 0);
    assertTrue(query.contains("\":pk\":{\"S\":\"k000000000000012\"}"));
  }
}
