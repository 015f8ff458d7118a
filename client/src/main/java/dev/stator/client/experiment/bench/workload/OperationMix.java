package dev.stator.client.experiment.bench.workload;

import dev.stator.client.CommandFailure;
import dev.stator.client.experiment.bench.driver.Op;
import java.util.EnumMap;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * The weighted mix of operations in a run.
 *
 * @param weights of the operations that occur
 */
public record OperationMix(Map<Op, Integer> weights) {
  private static final String NAMES =
      "put, get, update, cput, delete, query, scan, select, rmw, batch-get, batch-put, transact-get, transact, stream, vector, churn, ycsb-a to ycsb-f, or mix with --mix get=80,put=20";

  public OperationMix {
    weights = new EnumMap<>(weights);
  }

  public static OperationMix of(String name, String mix) {
    var ycsb = YcsbWorkload.named(name);
    if (ycsb != null) {
      return ycsb.mix();
    }
    return switch (name) {
      case "mix" -> mixed(mix);
      case "transact" -> new OperationMix(Map.of(Op.TRANSACT, 1));
      case "stream" -> new OperationMix(Map.of(Op.GET_RECORDS, 1));
      case "vector" -> new OperationMix(Map.of(Op.SEARCH_VECTORS, 1));
      case "churn" -> new OperationMix(Map.of(Op.PUT, 1, Op.DELETE, 1));
      default -> new OperationMix(Map.of(op(name), 1));
    };
  }

  private static OperationMix mixed(String mix) {
    var weights = new EnumMap<Op, Integer>(Op.class);
    for (String part : mix.split(",")) {
      int equals = part.indexOf('=');
      try {
        int weight = Integer.parseInt(part.substring(equals + 1).strip());
        if (equals > 0 && weight > 0) {
          weights.put(op(part.substring(0, equals).strip()), weight);
          continue;
        }
      } catch (NumberFormatException e) {
        // Reported by the exception below.
      }
      throw CommandFailure.usage(
          "'" + part + "' is not in the form OPERATION=WEIGHT.", "Example: --mix get=80,put=20.");
    }
    return new OperationMix(weights);
  }

  private static Op op(String name) {
    return switch (name) {
      case "put" -> Op.PUT;
      case "get" -> Op.GET;
      case "update" -> Op.UPDATE;
      case "cput" -> Op.CONDITIONAL_PUT;
      case "delete" -> Op.DELETE;
      case "query" -> Op.QUERY;
      case "scan" -> Op.SCAN;
      case "select" -> Op.SELECT;
      case "batch-get" -> Op.BATCH_GET;
      case "batch-put" -> Op.BATCH_PUT;
      case "transact-get" -> Op.TRANSACT_GET;
      case "rmw" -> Op.READ_MODIFY_WRITE;
      case "transact", "stream", "vector" ->
          throw CommandFailure.usage(
              "The workload " + name + " cannot be part of --mix.", "Use: stator bench " + name);
      default ->
          throw CommandFailure.usage("Unknown workload '" + name + "'.", "Use " + NAMES + ".");
    };
  }

  Op pick(RandomGenerator random) {
    int sum = 0;
    for (int weight : weights.values()) {
      sum += weight;
    }
    int ticket = weights.size() == 1 ? 0 : random.nextInt(sum);
    for (var entry : weights.entrySet()) {
      ticket -= entry.getValue();
      if (ticket < 0) {
        return entry.getKey();
      }
    }
    throw new IllegalStateException("weights do not add up");
  }

  public boolean only(Op op) {
    return weights.size() == 1 && weights.containsKey(op);
  }

  public boolean has(Op op) {
    return weights.containsKey(op);
  }

  /** Returns whether requests name items by their keys. */
  public boolean usesKeys() {
    return !has(Op.GET_RECORDS) && !has(Op.SEARCH_VECTORS);
  }

  /** Returns whether a ledger can check the results. */
  public boolean isCheckable() {
    return usesKeys()
        && !has(Op.DELETE)
        && weights.keySet().stream().noneMatch(Op::namesConsecutiveItems);
  }

  /** A mix of only puts needs no initial items. */
  public boolean writesOnlyPuts() {
    return only(Op.PUT) || only(Op.CONDITIONAL_PUT);
  }
}
