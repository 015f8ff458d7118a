package dev.stator.storage.heat;

import dev.stator.model.capacity.CapacityUnits;
import dev.stator.model.item.NumberCodec;
import dev.stator.model.write.IndexEffects;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Computes capacity units from replies. A call that was not served costs nothing. */
final class CallCost {
  /** The type and the longest encoding of a number in a list. */
  private static final int ELEMENT_BYTES_MAX = 1 + NumberCodec.ENCODED_BYTES_MAX;

  /**
   * The leader's part of a page that a follower reads. With it, the leader samples the page's key
   * for splits and hot keys.
   */
  private static final double CONFIRMATION_UNITS = CapacityUnits.read(0, true);

  private CallCost() {}

  /**
   * Returns the cost of one of a call's accesses. A prepare has the whole cost of its transactional
   * writes. Each of a read transaction's two rounds costs as much as a consistent read. A vector
   * search consumes no capacity, but counts as an eventually consistent read of the bytes that it
   * examined.
   */
  static double units(StorageCall call, StorageReply reply, int access) {
    return switch (reply) {
      case StorageReply.Found found -> CapacityUnits.read(found.size(), !isEventualRead(call));
      case StorageReply.Unchanged _ -> CONFIRMATION_UNITS;
      case StorageReply.Ranged(var page) ->
          CapacityUnits.read(page.scannedBytes() + page.fetchedBytes(), !isEventualRead(call))
              - (isConfirmed(call) ? CONFIRMATION_UNITS : 0);
      case StorageReply.Matched(var found) -> CapacityUnits.read(found.examinedBytes(), false);
      case StorageReply.Observed(var seen) -> CapacityUnits.read(seen.size(), true);
      case StorageReply.Written(Outcome.Each(var outcomes)) -> 2 * units(outcomes.get(access));
      case StorageReply.Written(var outcome) -> units(outcome);
      default -> 0;
    };
  }

  /** Returns the cost of one write outside a transaction. */
  static double units(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Applied applied -> applied.units() + localIndexUnits(applied.indexes());
      case Outcome.ItemsPut put -> put.units() + localIndexUnits(put.indexes());
      case Outcome.ConditionFailed failed -> failed.units();
      default -> 0;
    };
  }

  private static int localIndexUnits(@Nullable IndexEffects effects) {
    int sum = 0;
    if (effects != null) {
      for (int units : effects.localUnits()) {
        sum += units;
      }
    }
    return sum;
  }

  /** Estimates the cost of each access before the call runs. */
  static double estimate(StorageCall call, List<Access> accesses) {
    if (!(call instanceof StorageCall.Write(_, var command))) {
      return CapacityUnits.read(0, !isEventualRead(call));
    }
    double bytes = (double) command.length() / accesses.size();
    for (var access : accesses) {
      for (var index : access.order().table().vectorIndexes()) {
        // Assume the longest numbers, so that the estimate does not throttle calls that fit.
        double charged = Float.BYTES * index.dimensions();
        double uncharged = (double) ELEMENT_BYTES_MAX * index.dimensions() - charged;
        bytes = Math.max(Math.min(bytes, charged), bytes - uncharged);
      }
    }
    return Math.max(1, bytes / 1024);
  }

  private static boolean isConfirmed(StorageCall call) {
    return call instanceof StorageCall.Range(_, _, var check) && check != null && check.confirmed();
  }

  static boolean isEventualRead(StorageCall call) {
    return switch (call) {
      case StorageCall.Get get -> !get.consistent();
      case StorageCall.Range range -> !range.read().consistent();
      default -> false;
    };
  }

  /** Whether an access created its item. */
  static boolean isInsert(StorageReply reply, int access) {
    return reply instanceof StorageReply.Written(var outcome)
        && (outcome instanceof Outcome.Each(var outcomes) ? outcomes.get(access) : outcome)
            instanceof Outcome.Applied applied
        && applied.sizeBefore() == 0
        && applied.sizeAfter() > 0;
  }
}
