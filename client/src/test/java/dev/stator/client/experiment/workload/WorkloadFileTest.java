package dev.stator.client.experiment.workload;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.client.CommandFailure;
import dev.stator.client.experiment.workload.value.DrawContext;
import dev.stator.client.experiment.workload.value.Format;
import dev.stator.client.experiment.workload.value.Share;
import dev.stator.client.support.table.TableClient;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.json.JsonMappers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WorkloadFileTest {
  private static final Map<String, TableSchema> SHOP =
      Map.of("Shop", TableClient.schema("Shop", TableClient.stringKeys("PK", "SK")));
  private static final String STAGES = "stages: [{rate: 10, for: 1s}]\n";

  @TempDir Path directory;

  private WorkloadPlan read(String yaml) throws IOException {
    return WorkloadFile.read(Files.writeString(directory.resolve("w.yaml"), yaml), "us-east-1");
  }

  private Requests compile(String yaml) throws IOException {
    return read(yaml + STAGES).requests(SHOP);
  }

  private static DrawContext context(Requests requests, long seed, Share share) {
    return new DrawContext(seed, share, requests.loaded());
  }

  private static List<JsonNode> draw(
      Requests requests, int pattern, DrawContext context, int count) {
    var request = requests.patterns().get(pattern).request();
    var drawn = new ArrayList<JsonNode>();
    for (int i = 0; i < count; i++) {
      long[] positions = new long[request.slotCount()];
      request.draw(positions, context, context.random(i), TimeUnit.MILLISECONDS.toNanos(i));
      drawn.add(request.json(positions));
      request.release(positions, context);
    }
    return drawn;
  }

  private static List<JsonNode> draw(Requests requests, int count) {
    return draw(requests, 0, context(requests, 1, Share.WHOLE), count);
  }

  private static List<JsonNode> load(Requests requests) {
    var context = new DrawContext(1, Share.WHOLE, Map.of());
    var items = new ArrayList<JsonNode>();
    for (var data : requests.data()) {
      for (long item = 0; item < data.items(); item++) {
        long[] positions = new long[data.request().slotCount()];
        data.draw(item, positions, context, context.random(items.size()));
        items.add(data.request().json(positions).path("Item"));
      }
    }
    return items;
  }

  private static String key(JsonNode item) {
    return item.at("/PK/S").asText() + " " + item.at("/SK/S").asText();
  }

  /** Returns the texts of one value in operations that are a millisecond apart. */
  private List<String> texts(String definition, int count) throws IOException {
    var requests =
        compile(
            "values: {v: %s}\npatterns: {p: {GetItem: {TableName: Shop, Key: {PK: <v>, SK: a}}}}\n"
                .formatted(definition));
    return draw(requests, count).stream().map(each -> each.at("/Key/PK/S").asText()).toList();
  }

  @Test
  void distributionsHaveTheirShares() throws IOException {
    assertEquals(Set.of("1", "2", "3"), Set.copyOf(texts("{uniform: 3}", 200)));
    assertEquals(Set.of("00", "01"), Set.copyOf(texts("{uniform: 0..1, digits: 2}", 200)));
    assertEquals(2_000, Collections.frequency(texts("{hot: 2, share: 20%}", 10_000), "1"), 200);
    assertEquals(1_290, Collections.frequency(texts("{zipf: 1000}", 10_000), "1"), 200);
    assertEquals(1_000, Collections.frequency(texts("{one-of: {A: 9, B: 1}}", 10_000), "B"), 200);
    assertEquals(
        List.of("1", "1", "2", "2", "3", "3", "1"), texts("{hot: 3, share: 100%, every: 2ms}", 7));
    assertEquals(List.of("7", "8", "9"), texts("{sequence: 7}", 3));
    assertEquals(
        Set.of(3, 4),
        texts("{size: 3..4}", 100).stream().map(String::length).collect(Collectors.toSet()));
    assertEquals(
        5,
        texts("{uniform: 5, format: uuid}", 200).stream().map(UUID::fromString).distinct().count());
  }

  @Test
  void timesAreInUtcWithTheirOffset() throws IOException {
    long millis = Instant.parse("2031-02-03T04:05:06.007Z").toEpochMilli();
    assertEquals(
        List.of(
            "2031-02-03T04:05:06.007Z",
            "2031-02-03T04:05",
            "2031-02-03T04",
            "2031-02-03",
            "" + millis / 1_000,
            "" + millis),
        Stream.of(Format.Time.values()).map(form -> form.text(millis)).toList());
    assertTrue(
        Instant.parse(texts("{time: iso, offset: -30d}", 1).getFirst())
            .isBefore(Instant.now().minus(Duration.ofDays(29))));
  }

  @Test
  void valuesKeepTheirTypesAndText() throws IOException {
    var requests =
        compile(
            """
            values: {n: {sequence: 5}, t: {one-of: ['a"\\é']}}
            patterns:
              p:
                PutItem:
                  TableName: Shop
                  Item: {PK: A#<n>, SK: "7", a: 1.5, b: 012, c: no, d: [true, null, ""], e: {x: {N: <n>}},
                         f: {NS: [1, <n>]}, g: {B: k<n>}, h: <t> <<t> <n#2>}
            """);
    assertEquals(
        JsonMappers.items()
            .readTree(
                """
                {"PK":{"S":"A#5"},"SK":{"S":"7"},"a":{"N":"1.5"},"b":{"S":"012"},"c":{"S":"no"},
                 "d":{"L":[{"BOOL":true},{"NULL":true},{"S":""}]},"e":{"M":{"x":{"N":"5"}}},
                 "f":{"NS":["1","5"]},"g":{"B":"azU="},"h":{"S":"a\\"\\\\é <t> 6"}}
                """),
        draw(requests, 1).getFirst().path("Item"));
  }

  private static final String ORDERS =
      """
      values:
        customer: {uniform: 50}
        order: {sequence: 1}
        buyer: {zipf: customer, per: order}
        recent: {zipf: order}
        line: {uniform: 2}
      data:
        - {table: Shop, count: 30, item: {PK: C#<buyer>, SK: O#<order>}}
        - {table: Shop, for-each: [order, line], item: {PK: O#<order>, SK: L#<line>}}
      patterns:
        write: {PutItem: {TableName: Shop, Item: {PK: C#<buyer>, SK: O#<order>}}}
        read: {GetItem: {TableName: Shop, Key: {PK: C#<buyer>, SK: O#<recent>}}}
      """;

  @Test
  void generatorsWriteDistinctItemsAndReadOnlyExistingOnes() throws IOException {
    var requests = compile(ORDERS);
    var stored =
        load(requests).stream()
            .map(WorkloadFileTest::key)
            .collect(Collectors.toCollection(HashSet::new));
    assertEquals(30 + 60, stored.size());
    var orders = new HashSet<String>();
    for (int index = 0; index < 3; index++) {
      var context = context(requests, 1, new Share(index, 3));
      for (var put : draw(requests, 0, context, 20)) {
        stored.add(key(put.path("Item")));
        orders.add(put.at("/Item/SK/S").asText());
      }
      var read = draw(requests, 1, context, 500).stream().map(get -> key(get.path("Key"))).toList();
      assertTrue(stored.containsAll(read));
      String newest = "O#" + (88 + index);
      assertTrue(
          read.stream().filter(key -> key.endsWith(newest)).count() > 60,
          "the newest is the most frequent");
    }
    assertEquals(
        IntStream.rangeClosed(31, 90).mapToObj(n -> "O#" + n).collect(Collectors.toSet()), orders);
  }

  @Test
  void aNumberIsNotReadWhileItsWriteIsInFlight() throws IOException {
    var requests = compile(ORDERS);
    var context = context(requests, 1, Share.WHOLE);
    var write = requests.patterns().getFirst().request();
    write.draw(new long[write.slotCount()], context, context.random(0), 0);
    assertFalse(draw(requests, 1, context, 200).toString().contains("O#31"));
  }

  @Test
  void theSeedAndTheGeneratorDecideTheValues() throws IOException {
    var requests = compile(ORDERS);
    var first = draw(requests, 1, context(requests, 1, new Share(0, 2)), 50);
    assertEquals(first, draw(requests, 1, context(requests, 1, new Share(0, 2)), 50));
    assertNotEquals(first, draw(requests, 1, context(requests, 2, new Share(0, 2)), 50));
    assertNotEquals(first, draw(requests, 1, context(requests, 1, new Share(1, 2)), 50));
  }

  @Test
  void aTransactionHasDistinctKeysAndSharesItsOtherValues() throws IOException {
    var requests =
        compile(
            """
            values: {order: {uniform: 1000}, product: {hot: 3}}
            patterns:
              p:
                TransactWriteItems:
                  TransactItems:
                    - Put: {TableName: Shop, Item: {PK: O#<order>, SK: ORDER}}
                    - {repeat: 3, Put: {TableName: Shop, Item: {PK: O#<order>, SK: <product>}}}
            """);
    var drawn = draw(requests, 100);
    for (var request : drawn) {
      assertEquals(1, Set.copyOf(request.findValues("PK")).size());
      assertEquals(4, Set.copyOf(request.findValues("SK")).size());
    }
    assertNotEquals(
        drawn.getFirst().path("ClientRequestToken"),
        draw(requests, 1).getFirst().path("ClientRequestToken"));
  }

  @Test
  void aBatchCanRepeatAHotPartitionKey() throws IOException {
    String yaml =
        """
        values: {device: {hot: 100, share: 80%%}, n: {sequence: 1}}
        patterns:
          p:
            BatchWriteItem:
              RequestItems:
                Shop: [{repeat: 25, %s PutRequest: {Item: {PK: <device>, SK: <n>}}}]
        """;
    var keys =
        draw(compile(yaml.formatted("")), 40).stream()
            .flatMap(each -> each.findValues("PK").stream());
    assertEquals(
        800.0, (double) keys.filter(key -> key.path("S").asText().equals("1")).count(), 60);
    for (var batch : draw(compile(yaml.formatted("vary: n,")), 40)) {
      assertEquals(1, Set.copyOf(batch.findValues("PK")).size());
    }
  }

  private static final String USERS =
      """
      values:
        id: {csv: users.csv, column: id}
        city: {csv: users.csv, column: city}
        busy: {hot: id, share: 100%}
      data: [{table: Shop, for-each: id, item: {PK: <id>, SK: <city>}}]
      patterns: {p: {GetItem: {TableName: Shop, Key: {PK: <busy>, SK: <city>}}}}
      """;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "id,city\n007,Köln\n2,\"A, B\"\n",
        "\uFEFFUsers\r\n\r\nid;city\r\n007;Köln\r\n\r\n2;A, B"
      })
  void theColumnsOfAFileComeFromOneRow(String csv) throws IOException {
    Files.writeString(directory.resolve("users.csv"), csv);
    var requests = compile(USERS);
    assertEquals(
        List.of("007 Köln", "2 A, B"), load(requests).stream().map(WorkloadFileTest::key).toList());
    draw(requests, 20).forEach(get -> assertEquals("007 Köln", key(get.path("Key"))));
  }

  @Test
  void aBadRowIsReportedWithBothLines() throws IOException {
    Files.writeString(directory.resolve("users.csv"), "id,city\n1,Rome\n2,\n");
    String message = assertThrows(CommandFailure.class, () -> compile(USERS)).getMessage();
    assertTrue(
        String.valueOf(message).matches(".*w.yaml:3: .*users.csv:3: .*'city' is empty.*"), message);
  }

  @Test
  void stagesRampAndAreDividedAmongGenerators() throws IOException {
    var stages =
        read("patterns: {p: {Scan: {TableName: Shop}}}\nstages: [{rate: 0..400, for: 4s}, {rate: 5/s, for: 4s}]")
            .stages();
    assertArrayEquals(new long[] {5, 15, 25, 35, 1, 0, 1, 0}, stages.perSecond(10, Share.WHOLE));
    long[] sum = new long[8];
    for (int index = 0; index < 3; index++) {
      long[] own = stages.perSecond(10, new Share(index, 3));
      assertEquals(82 / 3.0, (double) LongStream.of(own).sum(), 1);
      Arrays.setAll(sum, second -> sum[second] + own[second]);
    }
    assertArrayEquals(stages.perSecond(10, Share.WHOLE), sum);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {uniform: 50}  | {uniform: 0}            | 2  | from 1 to
          {uniform: 50}  | {uniform: 1,000}        | 2  | has no key '000'
          {uniform: 50}  | {normal: 50}            | 2  | needs exactly one of
          {uniform: 50}  | {hot: 50, share: 0.5}   | 2  | must be a percentage
          {uniform: 50}  | {csv: no.csv, column: a} | 2 | does not exist
          zipf: customer | zipf: costumer          | 4  | There is no value 'costumer'
          [order, line]  | [order, customer]       | 9  | does not use <customer>
          count: 30      | for-each: order         | 8  | Use 'count'
          O#<recent>     | O#<latest>              | 12 | There is no value 'latest'
          O#<recent>     | 5                       | 12 | has the type S, not N
          SK: O#<recent> | sk: a                   | 12 | The key of Shop is PK and SK, but this has PK, sk
          L#<line>}      | L#<line>, a: {N: x<line>}} | 9 | is not a number
          L#<line>}      | L#<line>, a: &a [*a]}   | 9  | nested more than 32
          GetItem        | Get                     | 12 | has no key 'Get'
          Shop, Key      | Shop, Limit: 1, Key     | 12 | has no key 'Limit'
          read: {        | read: {weight: 0,       | 12 | above 0
          patterns:      | `patterns:~  q: {Query: {TableName: Shop, IndexName: X, KeyConditionExpression: a}}` | 11 | has no index 'X'
          patterns:      | `patterns:~  q: {Query: {TableName: Shop, KeyConditionExpression: a = <line>}}` | 11 | Use ExpressionAttributeValues
          patterns:      | `patterns:~  b: {BatchGetItem: {RequestItems: {Shop: {Keys: [{repeat: 3, PK: <line>, SK: a}]}}}}` | 11 | have the same key
          patterns:      | `expect: {p99: 5}~patterns:` | 10 | a time with a unit
          patterns:      | `expect: {patterns: {raed: {p99: 5ms}}}~patterns:` | 10 | has no key 'raed'
          patterns:      | `scale: 0~patterns:`    | 10 | from 1 to 10000
          """)
  void aMistakeNamesItsLine(String right, String wrong, int line, String expected) {
    var failure =
        assertThrows(
            CommandFailure.class, () -> compile(ORDERS.replace(right, wrong.replace('~', '\n'))));
    String message = String.valueOf(failure.getMessage());
    assertEquals(2, failure.exitCode());
    assertTrue(message.contains("w.yaml:" + line + ": ") && message.contains(expected), message);
  }
}
