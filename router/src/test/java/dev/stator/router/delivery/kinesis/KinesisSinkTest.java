package dev.stator.router.delivery.kinesis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.feed.FeedRecord;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.item.Items;
import dev.stator.model.item.ValueType;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.router.delivery.feed.FeedBatch;
import dev.stator.runtime.memory.MemoryAccount;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KinesisSinkTest {
  private static final long MILLIS = 1_700_000_000_123L;
  private static final TableRecord TABLE =
      new TableRecord(
          "000000000000",
          "eu-west-1",
          new TableSchema(7, 1, "Orders", new KeyAttribute("k", KeyType.S), null),
          TableRecord.Status.ACTIVE,
          0,
          "uuid",
          "{}");

  @TempDir private Path directory;

  private final List<List<KinesisStreams.Entry>> requests = new ArrayList<>();
  private final List<String> stored = new ArrayList<>();
  private final MemoryAccount memory = new MemoryAccount(64 << 20);
  private final KinesisMetrics.OfTable metrics =
      new KinesisMetrics(new CollectorRegistry(), System::nanoTime).of("Orders");
  private KinesisDestination destination =
      KinesisDestination.enabling(
          "arn:aws:kinesis:ap-south-1:000000000000:stream/s",
          KinesisDestination.Precision.MILLISECOND);
  private int acceptedPerRequest = Integer.MAX_VALUE;
  private boolean down;

  @Test
  void writesDynamoDbsFormatWithBinariesEncodedTwice() throws Exception {
    var binary = Bytes.wrap(new byte[] {18, 2, 8, 123});
    var before = item("a", value -> value.binary(binary));
    var after =
        item(
            "a",
            value ->
                value
                    .beginList()
                    .beginMap()
                    .name("s")
                    .beginSet(ValueType.BS)
                    .element(binary)
                    .endSet()
                    .endMap()
                    .number("1.5")
                    .endList());

    deliver(List.of(change(5, before, after, FeedRecord.Cause.CLIENT)));

    var expected =
        """
        {'awsRegion':'eu-west-1','eventID':'ID','eventName':'MODIFY','userIdentity':null,\
        'recordFormat':'application/json','tableName':'Orders','dynamodb':{\
        'ApproximateCreationDateTime':1700000000123,'ApproximateCreationDateTimePrecision':'MILLISECOND',\
        'Keys':{'k':{'S':'a'}},\
        'NewImage':{'k':{'S':'a'},'v':{'L':[{'M':{'s':{'BS':['RWdJSWV3PT0=']}}},{'N':'1.5'}]}},\
        'OldImage':{'k':{'S':'a'},'v':{'B':'RWdJSWV3PT0='}},'SizeBytes':%d},'eventSource':'aws:dynamodb'}\
        """
            .formatted(2 + Items.size(before) + Items.size(after));
    assertEquals(
        expected.replace('\'', '"'), stored.getFirst().replaceFirst("[0-9a-f-]{36}", "ID"));
  }

  @Test
  void marksExpiriesAndSkipsWritesThatChangeNothing() throws Exception {
    destination = destination.withPrecision(KinesisDestination.Precision.MICROSECOND);
    var item = text("a", 1);

    deliver(
        List.of(
            change(4, item, item, FeedRecord.Cause.UNCHANGED),
            change(5, item, null, FeedRecord.Cause.EXPIRY)));

    assertEquals(1, stored.size());
    assertContains(
        0, "'REMOVE','userIdentity':{'principalId':'dynamodb.amazonaws.com','type':'Service'}");
    assertContains(0, "'ApproximateCreationDateTime':1700000000123005,");
  }

  @Test
  void omitsImagesUntilTheRecordFits() throws Exception {
    var large = item("a", value -> value.binary(Bytes.wrap(new byte[390_000])));
    var huge = item("a", value -> value.string("\u0001".repeat(390_000)));

    deliver(
        List.of(
            change(1, text("a", 400_000), text("a", 399_999), FeedRecord.Cause.CLIENT),
            change(2, large, large, FeedRecord.Cause.CLIENT),
            change(3, large, huge, FeedRecord.Cause.CLIENT)));

    assertFalse(stored.getFirst().contains("OmittedImages"));
    assertContains(1, "'NewImage':{");
    assertContains(1, "'OmittedImages':['OldImage']");
    assertContains(2, "'Keys':{'k':{'S':'a'}},'OmittedImages':['NewImage','OldImage']");
    assertEquals(2, metrics.truncated().get());
    for (var request : requests) {
      assertTrue(request.stream().mapToInt(KinesisStreams.Entry::size).sum() <= 1 << 20);
    }
  }

  @Test
  void sendsAtMost500RecordsAndRepeatsOnlyTheRejectedOnes() throws Exception {
    acceptedPerRequest = 300;

    deliver(inserts(600));

    assertEquals(List.of(500, 200, 100), requests.stream().map(List::size).toList());
    assertEquals(600, stored.size());
    assertEquals(600, Set.copyOf(stored).size());
    assertEquals(200, metrics.rejected().get());
  }

  @Test
  void aRepeatedDeliveryHasTheSameRecordsAndAFailureFreesItsMemory() throws Exception {
    deliver(inserts(1));
    down = true;
    assertThrows(IOException.class, () -> deliver(inserts(1)));
    assertEquals(0, memory.usedBytes());
    down = false;
    deliver(inserts(1));

    assertEquals(stored.get(0), stored.get(1));
  }

  @ParameterizedTest
  @CsvSource({"'', ap-south-1", "us-west-2, us-west-2"})
  void signsForTheStreamsRegionAndRepeatsRecordsRejectedInsideA200(String setting, String region)
      throws Exception {
    try (var server = new FakeKinesisServer(destination.streamArn());
        var streams = server.connect(directory, setting)) {
      streams.requireStream(destination.streamArn());
      server.rejections.add("ProvisionedThroughputExceededException");
      server.rejections.add("InternalFailure");
      server.throttleNextRequest = true;

      sink(streams).deliver(new FeedBatch(1, inserts(5)));

      assertEquals(5, server.stored.size());
      assertEquals(5, Set.copyOf(server.stored).size());
      assertEquals(Set.of(region), server.signingRegions);
    }
  }

  @Test
  void followsTheStreamsRecordSizeLimit() throws Exception {
    var large = item("a", value -> value.binary(Bytes.wrap(new byte[390_000])));
    var changes = new ArrayList<>(inserts(1));
    changes.add(change(2, large, large, FeedRecord.Cause.CLIENT));
    var batch = new FeedBatch(1, changes);
    try (var server = new FakeKinesisServer(destination.streamArn());
        var streams = server.connect(directory, "")) {
      var sink = sink(streams);
      server.recordKibibytesMax = 2048;
      sink.deliver(batch);
      assertEquals(2, server.stored.size());
      assertTrue(server.stored.getLast().contains("\"OldImage\":{"));
      assertTrue(server.stored.getLast().endsWith("\"aws:dynamodb\"}"));

      server.recordKibibytesMax = 1024;
      assertThrows(IOException.class, () -> sink.deliver(batch));
      sink.deliver(batch);
      assertTrue(server.stored.getLast().contains("\"OmittedImages\":[\"OldImage\"]"));
      assertEquals(0, memory.usedBytes());
    }
  }

  private KinesisSink sink(KinesisStreams streams) {
    return new KinesisSink(
        TABLE, () -> destination, streams, memory, metrics, new DeliveryErrors(System::nanoTime));
  }

  private void assertContains(int index, String json) {
    assertTrue(stored.get(index).contains(json.replace('\'', '"')), json);
  }

  private void deliver(List<FeedRecord> changes) throws IOException, InterruptedException {
    sink(new FakeStreams()).deliver(new FeedBatch(1, changes));
  }

  private static List<FeedRecord> inserts(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> change(i, null, text("k" + i, 1), FeedRecord.Cause.CLIENT))
        .toList();
  }

  private static FeedRecord change(int counter, Bytes before, Bytes after, FeedRecord.Cause cause) {
    long version = (MILLIS << 18) + counter;
    return new FeedRecord(Bytes.utf8("row"), version, version, before, after, cause, null);
  }

  private static Bytes text(String key, int length) {
    return item(key, value -> value.string("x".repeat(length)));
  }

  private static Bytes item(String key, Consumer<ItemWriter> value) {
    var writer = new ItemWriter().beginItem().name("k").string(key).name("v");
    value.accept(writer);
    return writer.endItem().take();
  }

  private final class FakeStreams implements KinesisStreams {
    @Override
    public void requireStream(String arn) {}

    @Override
    public int recordBytesMax(String arn) {
      return 1 << 20;
    }

    @Override
    public List<Rejection> put(String arn, List<Entry> entries) throws IOException {
      if (down) {
        throw new IOException("down");
      }
      requests.add(List.copyOf(entries));
      entries.stream()
          .limit(acceptedPerRequest)
          .forEach(entry -> stored.add(new String(entry.data().toArray(), StandardCharsets.UTF_8)));
      return entries.stream()
          .skip(acceptedPerRequest)
          .map(entry -> new Rejection(entry, "throttled"))
          .toList();
    }

    @Override
    public void close() {}
  }
}
