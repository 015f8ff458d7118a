package dev.stator.router.request.pipeline;

import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.expression.AttributePath;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.Projection;
import dev.stator.model.expression.ProjectionEvaluator;
import dev.stator.model.expression.UpdateExpression;
import dev.stator.model.item.Items;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.model.write.SdkAttempt;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.router.request.plan.ConsumedUnits;
import dev.stator.router.request.plan.WriteOptions;
import dev.stator.router.request.plan.WritePlan;
import dev.stator.router.request.plan.WriteResult;
import dev.stator.router.request.routing.StorageClient;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Executes puts, updates and deletes, and computes their capacity units. */
final class ItemWrites {
  private static final ConsumedUnits REJECTED_WRITE_UNITS = ConsumedUnits.of(1);

  private final StorageClient storage;

  ItemWrites(StorageClient storage) {
    this.storage = storage;
  }

  WriteResult write(WritePlan plan, WriteId id, RequestContext request) {
    return send(plan, itemWrite(plan), id, request);
  }

  /**
   * Returns the result that the partition has recorded for the ID, or null. The lookup is a check
   * whose condition is always false: deduplication answers it first, and otherwise it is not
   * recorded.
   */
  @Nullable WriteResult findResult(WritePlan plan, WriteId id, RequestContext request) {
    var schema = plan.table().schema();
    var key = AttributePath.of(schema.partitionKey().name());
    var lookup =
        new ItemWrite(
            schema.tableId(),
            schema.version(),
            plan.rowKey(),
            new ItemWrite.Operation.Check(),
            new Condition.And(
                new Condition.AttributeExists(key), new Condition.AttributeNotExists(key)),
            ItemWrite.Returns.NONE);
    var result = send(plan, lookup, id, request);
    return result instanceof WriteResult.ConditionFailed || DataAccess.isConflict(result)
        ? null
        : result;
  }

  private WriteResult send(WritePlan plan, ItemWrite write, WriteId id, RequestContext request) {
    var memory = request.memory();
    LongFunction<Bytes> command =
        notAfterMillis -> {
          request.requireNotAbandoned(notAfterMillis);
          if (id.attempt() instanceof SdkAttempt.Retry) {
            storage.requireRetryIsSafe(plan.rowKey());
          }
          var encoded = encode(write, id, notAfterMillis);
          memory.use(encoded.length());
          return encoded;
        };
    return switch (storage.write(plan.table().schema(), plan.rowKey(), command, memory)) {
      case Outcome.Applied applied -> applied(plan, applied);
      case Outcome.ConditionFailed failed ->
          new WriteResult.ConditionFailed(failed.existing(), ConsumedUnits.of(failed.units()));
      case Outcome.Rejected(var error, var message) ->
          new WriteResult.Rejected(error, message, REJECTED_WRITE_UNITS);
      case Outcome.Expired(var clockMillis) when clockMillis != 0 -> throw expired(clockMillis);
      case Outcome.Expired _,
          Outcome.Moved _,
          Outcome.Stale _,
          Outcome.Done _,
          Outcome.ItemsPut _,
          Outcome.Each _,
          Outcome.Decided _,
          Outcome.Claimed _ ->
          throw unknownOutcome();
    };
  }

  static RequestException unknownOutcome() {
    return new RequestException(
        ErrorCode.INTERNAL_SERVER_ERROR, "Whether the write took effect is unknown.");
  }

  private static RequestException expired(long clockMillis) {
    long leadSeconds = (clockMillis - System.currentTimeMillis()) / 1_000;
    return new RequestException(
        ErrorCode.INTERNAL_SERVER_ERROR,
        "Whether the write took effect is unknown. The partition rejected its deadline, and the partition's clock is %d s %s the router's. If this repeats, run 'stator doctor'."
            .formatted(Math.abs(leadSeconds), leadSeconds < 0 ? "behind" : "ahead of"));
  }

  private static Bytes encode(ItemWrite write, WriteId id, long notAfterMillis) {
    var encoded =
        CommandCodec.encodeIfSmallEnough(
            id.command(notAfterMillis, new LogCommand.WriteItem(write)));
    if (encoded == null) {
      throw RequestException.validation(
          "The item, the expressions and their values must not take more than 1 MB together");
    }
    return encoded;
  }

  static ItemWrite itemWrite(WritePlan plan) {
    var schema = plan.table().schema();
    var options = plan.options();
    return new ItemWrite(
        schema.tableId(),
        schema.version(),
        plan.rowKey(),
        plan.operation(),
        options.condition(),
        images(options));
  }

  /** Returns the images of the item that the partition must send back. */
  private static ItemWrite.Returns images(WriteOptions options) {
    boolean onFailure = options.returnOldOnConditionFailure();
    return switch (options.returnValues()) {
      case NONE -> onFailure ? new ItemWrite.Returns(false, false, true) : ItemWrite.Returns.NONE;
      case ALL_OLD, UPDATED_OLD -> new ItemWrite.Returns(true, false, onFailure);
      case ALL_NEW, UPDATED_NEW -> new ItemWrite.Returns(false, true, onFailure);
    };
  }

  private static WriteResult.Applied applied(WritePlan plan, Outcome.Applied applied) {
    var attributes =
        switch (plan.options().returnValues()) {
          case NONE -> null;
          case ALL_OLD -> applied.before();
          case ALL_NEW -> applied.after();
          case UPDATED_OLD -> updatedAttributes(plan, applied.before());
          case UPDATED_NEW -> updatedAttributes(plan, applied.after());
        };
    var indexes = applied.indexes();

    return new WriteResult.Applied(
        attributes,
        applied.version(),
        indexes == null ? 0 : indexes.collectionBytes(),
        applied.sizeAfter(),
        ConsumedUnits.of(applied.units(), plan.table().schema(), indexes));
  }

  /** Returns the parts of an image at the paths that an update names, or null if there are none. */
  private static @Nullable Bytes updatedAttributes(WritePlan plan, @Nullable Bytes image) {
    if (image == null
        || !(plan.operation() instanceof ItemWrite.Operation.Update(_, var update))
        || update.actions().isEmpty()) {
      return null;
    }
    List<AttributePath> paths =
        update.actions().stream().map(UpdateExpression.Action::path).toList();
    var projected = ProjectionEvaluator.project(new Projection(paths), image);
    return Items.count(projected) == 0 ? null : projected;
  }
}
