package dev.stator.storage.heat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.Bytes;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.item.Items;
import dev.stator.model.key.ItemOrder;
import dev.stator.model.table.Derived;
import dev.stator.model.table.DistanceFunction;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.VectorIndex;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.model.write.VectorMetering;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.OutcomeCodec;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.store.StoreResources;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An indexed vector counts 4 bytes for each dimension in write units, throttling and heat. */
class VectorWriteUnitsTest {
  private static final String DOUBLE = "0.123456789012345678";
  private static final TableSchema TABLE =
      Commands.TABLE.changed(Derived.NOTHING.withVectorIndexes(List.of(index(1), index(2))));
  private static final Bytes ITEM = item(1024, DOUBLE);

  @TempDir Path root;

  /** Version 3 must store the same outcomes as the release of that version. */
  @ParameterizedTest
  @CsvSource({"3, 12", "4, 5"})
  void everyOutcomeAndItsRetryHaveTheUnits(int version, int units) throws IOException {
    var absent = Commands.putIfAbsent("a", 1).condition();
    var put = Commands.write(TABLE, "a", new ItemWrite.Operation.Put(ITEM), null);
    var failing = Commands.write(TABLE, "a", put.operation(), absent);
    try (var resources = StoreResources.open(64 << 20, 32 << 20);
        var replica = TestReplica.make(root.resolve("replica"), resources)) {
      replica.apply(Commands.command(new LogCommand.RaiseSemanticsVersion(version)));
      assertEquals(new Outcome.Done(), replica.applyOne(Commands.set(TABLE)));
      long requestId = 0;
      for (var write : List.of(put, put, failing, Commands.add("a", 1), Commands.delete("a"))) {
        var command = Commands.command(write, ++requestId, replica.nowMillis + 10_000);
        var outcome = replica.applyOne(command.duplicate());
        assertEquals(
            units,
            CallCost.units(OutcomeCodec.decode(OutcomeCodec.encode(outcome))),
            outcome::toString);
        assertEquals(units, CallCost.units(replica.applyOne(command)));
      }
    }
  }

  @Test
  void theEstimateOfAWriteInProgressLeavesOutTheDigits() {
    var put = Commands.write(TABLE, "a", new ItemWrite.Operation.Put(ITEM), null);
    var call =
        new StorageCall.Write(1, CommandCodec.encode(LogCommand.of(new LogCommand.WriteItem(put))));
    assertEquals(
        4,
        CallCost.estimate(
            call, List.of(new Access(ItemOrder.of(TABLE), put.rowKey(), Access.Shape.ITEM))));
  }

  @ParameterizedTest
  @CsvSource({"1024, 0, 5", "1023, " + DOUBLE + ", 11"})
  void onlyAListThatIsNotIndexedIsChargedForItsDigits(int length, String number, int units) {
    var item = item(length, number);
    assertEquals(units, VectorMetering.tableUnits(TABLE, item, Items.size(item)));
  }

  private static VectorIndex index(int id) {
    return new VectorIndex(
        id,
        "Near" + id,
        "v",
        1024,
        DistanceFunction.COSINE,
        IndexProjection.ALL,
        null,
        List.of(),
        false);
  }

  private static Bytes item(int length, String number) {
    var item = new ItemWriter().beginItem().name("id").string("a").name("v").beginList();
    for (int i = 0; i < length; i++) {
      item.number(number);
    }
    return item.endList().endItem().take();
  }
}
