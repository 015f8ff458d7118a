package dev.stator.chaos.sim.transaction;

import dev.stator.chaos.check.transaction.Action;
import dev.stator.chaos.check.transaction.ItemValue;
import dev.stator.chaos.workload.DynamoStore;
import dev.stator.model.Bytes;
import dev.stator.model.expression.AttributePath;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.Operand;
import dev.stator.model.expression.UpdateExpression;
import dev.stator.model.item.ItemReader;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.item.Items;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.row.StoredRange;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The tables, and the translation of actions into their writes. The workloads' keys are spread over
 * three tables. A further, temporary table is deleted and replaced while transactions hold locks in
 * it.
 */
final class SimulatedTables {
  private static final String KEY = "id";
  private static final String BALANCE = "balance";
  private static final String UPDATES = "updates";
  private static final String ELEMENTS = "appended";
  private static final List<TableSchema> TABLES =
      List.of(schema(0x30000000), schema(0x70000000), schema(0xb0000000));
  private static final int FIRST_TEMPORARY_ID = 0x50000000;
  private static final int TEMPORARY_KEYS = 32;
  private static final int STEP_MILLIS_MAX = 30;

  private final EventLoop loop;
  private final SimulatedCluster cluster;
  private TableSchema temporary = schema(FIRST_TEMPORARY_ID);
  private boolean deleting;

  SimulatedTables(EventLoop loop, SimulatedCluster cluster) {
    this.loop = loop;
    this.cluster = cluster;
    for (var partition : cluster.partitions()) {
      TABLES.forEach(table -> partition.execute(new LogCommand.SetTable(table)));
      partition.execute(new LogCommand.SetTable(temporary));
    }
  }

  private static TableSchema schema(int tableId) {
    return new TableSchema(
        tableId, 1, "Table" + Integer.toHexString(tableId), new KeyAttribute(KEY, KeyType.S), null);
  }

  /** Replaces the temporary table in one partition after the other. */
  void deleteTemporaryTable() {
    if (!deleting) {
      deleting = true;
      deleteFrom(Bytes.EMPTY);
    }
  }

  private void deleteFrom(Bytes key) {
    var partition = cluster.partitionOf(key);
    var replacement = schema(temporary.tableId() + 1);
    boolean locked =
        partition.openTransactions().stream()
            .flatMap(open -> open.lockedKeys().stream())
            .anyMatch(row -> Keyspace.isOf(temporary, row));
    if (partition.apply(new LogCommand.DropTable(temporary.tableId())) instanceof Outcome.Moved) {
      loop.within(STEP_MILLIS_MAX, () -> deleteFrom(key));
      return;
    }
    loop.count(locked ? "table drop with locks" : "table drop");
    partition.execute(new LogCommand.SetTable(replacement));
    var end = partition.range().end();
    if (end == null) {
      temporary = replacement;
      deleting = false;
    } else {
      loop.within(STEP_MILLIS_MAX, () -> deleteFrom(end));
    }
  }

  /** Whether a partition has an item of a table that was deleted. */
  boolean hasDeletedItems(SimulatedPartition partition) {
    var found = new ArrayList<byte[]>();
    try (var view = partition.state().store().view()) {
      view.visit(
          new StoredRange(
              Keyspace.tableStart(FIRST_TEMPORARY_ID), Keyspace.tableStart(temporary.tableId()), 0),
          (key, _) -> found.add(key));
    }
    return !found.isEmpty();
  }

  /** Returns a write to the temporary table, which any transaction can include. */
  ItemWrite temporaryWrite() {
    return write(temporary, new Action.Deposit("item-" + loop.random().nextInt(TEMPORARY_KEYS), 1));
  }

  static Bytes rowKey(String key) {
    return Keyspace.baseRow(tableOf(key), keyItem(key));
  }

  static ItemWrite write(Action action) {
    return write(tableOf(action.key()), action);
  }

  private static ItemWrite write(TableSchema table, Action action) {
    var key = keyItem(action.key());
    return new ItemWrite(
        table.tableId(),
        table.version(),
        Keyspace.baseRow(table, key),
        operation(action, key),
        condition(action),
        ItemWrite.Returns.NONE);
  }

  private static ItemWrite.Operation operation(Action action, Bytes key) {
    return switch (action) {
      case Action.Deposit deposit -> add(key, deposit.amount());
      case Action.Withdraw withdraw -> add(key, -withdraw.amount());
      case Action.Append append -> append(key, append.element());
      case Action.Put _ -> new ItemWrite.Operation.Put(key);
      case Action.Delete _ -> new ItemWrite.Operation.Delete();
      case Action.CheckLength _ -> new ItemWrite.Operation.Check();
    };
  }

  private static ItemWrite.Operation add(Bytes key, long amount) {
    return new ItemWrite.Operation.Update(
        key,
        new UpdateExpression(
            List.of(
                new UpdateExpression.Action.Add(path(BALANCE), number(amount)),
                new UpdateExpression.Action.Add(path(UPDATES), number(1)))));
  }

  private static ItemWrite.Operation append(Bytes key, long element) {
    var empty = new UpdateExpression.Value.Literal(new ItemWriter().beginList().endList().take());
    var tail =
        new UpdateExpression.Value.Literal(
            new ItemWriter().beginList().value(number(element)).endList().take());
    var appended =
        new UpdateExpression.Value.ListAppend(
            new UpdateExpression.Value.IfNotExists(path(ELEMENTS), empty), tail);
    return new ItemWrite.Operation.Update(
        key,
        new UpdateExpression(List.of(new UpdateExpression.Action.Set(path(ELEMENTS), appended))));
  }

  private static @Nullable Condition condition(Action action) {
    if (action instanceof Action.Withdraw withdraw) {
      return new Condition.Or(
          new Condition.AttributeNotExists(path(BALANCE)),
          new Condition.Compare(
              new Operand.Attribute(path(BALANCE)),
              Condition.Comparator.GREATER_OR_EQUAL,
              new Operand.Literal(number(Action.BALANCE_MIN + withdraw.amount()))));
    }
    if (action instanceof Action.CheckLength check) {
      return check.length() == 0
          ? new Condition.AttributeNotExists(path(KEY))
          : new Condition.Compare(
              new Operand.Size(new Operand.Attribute(path(ELEMENTS))),
              Condition.Comparator.EQUAL,
              new Operand.Literal(number(check.length())));
    }
    return null;
  }

  static ItemValue value(Bytes item) {
    var list = Items.attribute(item, ELEMENTS);
    var elements =
        list == null
            ? List.<Long>of()
            : IntStream.range(0, Items.elementCount(list))
                .mapToObj(i -> parse(Items.element(list, i)))
                .toList();
    return new ItemValue(
        parse(Items.attribute(item, BALANCE)), parse(Items.attribute(item, UPDATES)), elements);
  }

  private static long parse(@Nullable Bytes number) {
    if (number == null) {
      return 0;
    }
    var reader = new ItemReader(number);
    reader.readScalar();
    return reader.number().toBigDecimal().longValueExact();
  }

  private static TableSchema tableOf(String key) {
    return TABLES.get(DynamoStore.tableOf(key, TABLES.size()));
  }

  private static Bytes keyItem(String key) {
    return new ItemWriter().beginItem().name(KEY).string(key).endItem().take();
  }

  private static Bytes number(long value) {
    return new ItemWriter().number(Long.toString(value)).take();
  }

  private static AttributePath path(String name) {
    return new AttributePath(List.of(new AttributePath.Name(name)));
  }
}
