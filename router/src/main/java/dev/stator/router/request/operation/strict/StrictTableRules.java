package dev.stator.router.request.operation.strict;

import dev.stator.model.cluster.TableRecord;
import dev.stator.model.definition.BillingMode;
import dev.stator.model.definition.IndexDefinition;
import dev.stator.model.definition.ReadWriteUnits;
import dev.stator.model.definition.TableDefinition;
import dev.stator.model.definition.Throughput;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.fault.StrictMode;
import dev.stator.model.fault.StrictRule;
import dev.stator.proto.definition.TableDefinitionCodec;
import dev.stator.router.request.definition.rules.InvalidParameter;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.validation.Members;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The limits on table definitions that DynamoDB always enforces, and Stator only in strict mode.
 * They also apply to the console and to {@code --init}.
 */
public final class StrictTableRules {
  public static final long ACCOUNT_UNITS_MAX = 80_000;
  public static final long TABLE_UNITS_MAX = 40_000;
  private static final int VECTOR_NON_KEY_ATTRIBUTES_MAX = 19;
  private static final int UNRESTRICTED_DECREASES = 4;
  private static final Duration DECREASE_INTERVAL = Duration.ofHours(1);

  private StrictTableRules() {}

  /**
   * @param parameters the members of a CreateTable request
   */
  public static void checkCreation(Call call, Members parameters, TableDefinition definition) {
    if (isOn(call)) {
      parameters.list("VectorIndexes").forEach(StrictTableRules::checkVectorIndex);
      checkQuotas(call, parameters.requiredText("TableName"), definition);
    }
  }

  public static void checkUpdate(Call call, TableRecord table, TableDefinition after) {
    if (!isOn(call)) {
      return;
    }
    for (var update : call.members().list("VectorIndexUpdates")) {
      var created = update.members("Create");
      if (created != null) {
        checkVectorIndex(created);
      }
    }
    var before = TableDefinitionCodec.current(table);
    if (after.billing() != BillingMode.PROVISIONED || units(before).equals(units(after))) {
      return;
    }
    checkQuotas(call, table.name(), after);
    checkDecrease(call, before.throughput(), after.throughput());
    for (var index : after.globalIndexes()) {
      var earlier = before.globalIndex(index.name());
      if (earlier != null) {
        checkDecrease(call, earlier.ownThroughput(), index.ownThroughput());
      }
    }
  }

  /** Checks the provisioned throughput of a new or changed table against the default quotas. */
  public static void checkQuotas(Call call, String tableName, TableDefinition definition) {
    if (!isOn(call) || definition.billing() != BillingMode.PROVISIONED) {
      return;
    }
    var all = new ArrayList<>(units(definition));
    all.forEach(each -> checkQuota(List.of(each), TABLE_UNITS_MAX, "a table or index"));
    var caller = call.principal();
    call.services()
        .properties()
        .image()
        .tables()
        .after(caller.account(), caller.region(), "")
        .filter(other ->
            !other.name().equals(tableName) && other.status() != TableRecord.Status.DELETING)
        .forEach(other -> all.addAll(units(TableDefinitionCodec.current(other))));
    checkQuota(all, ACCOUNT_UNITS_MAX, "an account");
  }

  private static boolean isOn(Call call) {
    return StrictMode.rules(call.services().properties().image()).has(StrictRule.REFUSALS);
  }

  private static void checkVectorIndex(Members index) {
    if (index.has("SearchSchema") && index.list("SearchSchema").isEmpty()) {
      throw InvalidParameter.because("SearchSchema must not be empty. Omit it instead.");
    }
    var projection = index.members("Projection");
    if (projection != null
        && projection.elements("NonKeyAttributes").size() > VECTOR_NON_KEY_ATTRIBUTES_MAX) {
      throw InvalidParameter.because(
          "A vector index can have at most %d NonKeyAttributes"
              .formatted(VECTOR_NON_KEY_ATTRIBUTES_MAX));
    }
  }

  private static List<ReadWriteUnits> units(TableDefinition definition) {
    return Stream.concat(
            Stream.of(definition.throughput()),
            definition.globalIndexes().stream().map(IndexDefinition::ownThroughput))
        .map(Throughput::provisioned)
        .toList();
  }

  private static void checkQuota(List<ReadWriteUnits> units, long max, String subject) {
    if (units.stream().mapToLong(ReadWriteUnits::read).sum() > max
        || units.stream().mapToLong(ReadWriteUnits::write).sum() > max) {
      throw limitExceeded(
          "The default quota of %s is %d read and %d write capacity units."
              .formatted(subject, max, max));
    }
  }

  private static void checkDecrease(Call call, Throughput before, Throughput after) {
    long nowMillis = call.nowMillis();
    int decreases = before.decreasesToday(nowMillis);
    long nextMillis = before.decreasedMillis() + DECREASE_INTERVAL.toMillis();
    if (after.decreasesToday(nowMillis) > decreases
        && decreases >= UNRESTRICTED_DECREASES
        && nowMillis < nextMillis
        && !call.delaysEndedSince(before.decreasedMillis())) {
      throw limitExceeded(
          "After %d decreases in a UTC day, provisioned throughput can be decreased once an hour. Try again after %s."
              .formatted(UNRESTRICTED_DECREASES, Instant.ofEpochMilli(nextMillis)));
    }
  }

  private static RequestException limitExceeded(String reason) {
    return new RequestException(ErrorCode.LIMIT_EXCEEDED, "Subscriber limit exceeded: " + reason);
  }
}
