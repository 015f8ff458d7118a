package dev.stator.client.experiment.plan;

import dev.stator.client.experiment.fault.IoFaultKind;
import dev.stator.model.fault.ApiFault;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One entry of the timeline.
 *
 * @param number distinguishes steps that are otherwise equal
 * @param line in the file
 * @param at since the measurement began
 * @param duration after which the fault is undone; null if it lasts until the load ends, or if the
 *     action cannot be undone
 */
public record Step(
    int number, int line, Duration at, @Nullable Duration duration, String region, Action action) {
  /** The action of a step. */
  public sealed interface Action {
    /** Returns a summary such as "kill zone A". */
    String text();
  }

  public enum Signal {
    KILL,
    PAUSE,
    RESTART;

    public String id() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public record Stop(Signal signal, Target target) implements Action {
    @Override
    public String text() {
      return signal.id() + " " + target.text();
    }
  }

  /**
   * A fault of disks or links.
   *
   * @param peer the other end of a link; null for all other servers, and for a disk
   */
  public record IoFault(IoFaultKind kind, Target target, @Nullable Target peer, Duration delay)
      implements Action {
    @Override
    public String text() {
      return kind.describe(target.text(), peer == null ? null : peer.text(), delay);
    }
  }

  /** Splits the partition with the table's lowest keys. */
  public record Split(String table) implements Action {
    @Override
    public String text() {
      return "split " + table;
    }
  }

  public record AddNode(String zone) implements Action {
    @Override
    public String text() {
      return "add a node to zone " + zone;
    }
  }

  /** Cuts the link between the regions. */
  public record Disconnect() implements Action {
    @Override
    public String text() {
      return "disconnect the regions";
    }
  }

  public record Inject(ApiFault fault) implements Action {
    @Override
    public String text() {
      return fault.describe();
    }
  }
}
