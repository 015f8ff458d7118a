package dev.stator.chaos.sim.model;

import dev.stator.model.Bytes;
import dev.stator.model.expression.AttributePath;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.Operand;
import dev.stator.model.expression.UpdateExpression;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.ItemWrite.Operation;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An operation and its encoded log command. A retry sends the same bytes.
 *
 * @param requestId 16 bytes, or empty if each delivery takes effect
 * @param notAfterMillis the deadline, or 0
 * @param rangeEpoch the epoch that the partition must have, or 0 for any
 */
public record Invocation(
    ModelOperation operation, Bytes requestId, long notAfterMillis, long rangeEpoch, Bytes bytes) {
  private static final AttributePath N = path("n");

  public static Invocation of(ModelOperation operation, Bytes requestId, long notAfterMillis) {
    return of(operation, requestId, notAfterMillis, 0);
  }

  /** Returns a command for one range epoch. */
  public static Invocation of(ModelOperation operation, long rangeEpoch) {
    return of(operation, Bytes.EMPTY, 0, rangeEpoch);
  }

  private static Invocation of(
      ModelOperation operation, Bytes requestId, long notAfterMillis, long rangeEpoch) {
    var command = new LogCommand(requestId, notAfterMillis, rangeEpoch, body(operation));
    return new Invocation(
        operation, requestId, notAfterMillis, rangeEpoch, CommandCodec.encode(command));
  }

  public static Invocation of(ModelOperation operation) {
    return of(operation, Bytes.EMPTY, 0);
  }

  /** Wraps a command that the code under test has encoded. */
  public static Invocation ofEncoded(Bytes bytes) {
    var command = CommandCodec.decode(bytes);
    return new Invocation(operation(command.body()), Bytes.EMPTY, 0, command.rangeEpoch(), bytes);
  }

  private static ModelOperation operation(LogCommand.Body body) {
    return switch (body) {
      case LogCommand.WriteItem _ -> throw new IllegalStateException("a write was not registered");
      case LogCommand.Verify(var verifyId) -> new ModelOperation.Verify(verifyId);
      case LogCommand.PrepareSplit prepare -> new ModelOperation.PrepareSplit(prepare);
      case LogCommand.Split split -> new ModelOperation.Split(split);
      case LogCommand.CancelSplit cancel -> new ModelOperation.CancelSplit(cancel);
      case LogCommand.SplitDone done -> new ModelOperation.SplitDone(done);
      case LogCommand.MergeBegin _,
          LogCommand.MergeRows _,
          LogCommand.MergeOutcomes _,
          LogCommand.MergeCommit _,
          LogCommand.MergeCancel _,
          LogCommand.MergeSettled _,
          LogCommand.Freeze _,
          LogCommand.Unfreeze _,
          LogCommand.Retire _ ->
          new ModelOperation.MergeStep(body);
      default -> new ModelOperation.Background(body);
    };
  }

  public static Bytes rowKey(ModelOperation.Write write) {
    return SimulatedTables.rowKey(write.tableId(), write.id());
  }

  private static LogCommand.Body body(ModelOperation operation) {
    return switch (operation) {
      case ModelOperation.Put put ->
          write(
              put,
              new Operation.Put(SimulatedTables.item(put.tableId(), put.id(), put.n(), put.ttl())));
      case ModelOperation.Add add ->
          write(
              add,
              new Operation.Update(SimulatedTables.key(add.tableId(), add.id()), adding(add.n())));
      case ModelOperation.Delete delete -> write(delete, new Operation.Delete());
      case ModelOperation.SetTable(var schema) -> new LogCommand.SetTable(schema);
      case ModelOperation.DropTable(var tableId) -> new LogCommand.DropTable(tableId);
      case ModelOperation.Verify(var verifyId) -> new LogCommand.Verify(verifyId);
      case ModelOperation.Reshape reshape -> reshape.body();
      case ModelOperation.Background(var body) -> body;
    };
  }

  private static LogCommand.Body write(ModelOperation.Write write, Operation operation) {
    return new LogCommand.WriteItem(
        new ItemWrite(
            write.tableId(),
            1,
            rowKey(write),
            operation,
            condition(write.precondition()),
            new ItemWrite.Returns(true, true, true)));
  }

  private static UpdateExpression adding(long n) {
    return new UpdateExpression(List.of(new UpdateExpression.Action.Add(N, number(n))));
  }

  private static @Nullable Condition condition(ModelOperation.Precondition precondition) {
    return switch (precondition) {
      case ModelOperation.Precondition.Always() -> null;
      case ModelOperation.Precondition.Absent() -> new Condition.AttributeNotExists(path("id"));
      case ModelOperation.Precondition.Present() -> new Condition.AttributeExists(path("id"));
      case ModelOperation.Precondition.Below(var n) ->
          new Condition.Compare(
              new Operand.Attribute(N), Condition.Comparator.LESS, new Operand.Literal(number(n)));
    };
  }

  private static Bytes number(long n) {
    return new ItemWriter().number(Long.toString(n)).take();
  }

  private static AttributePath path(String name) {
    return new AttributePath(List.of(new AttributePath.Name(name)));
  }
}
