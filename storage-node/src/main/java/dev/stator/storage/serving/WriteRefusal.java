package dev.stator.storage.serving;

import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.LogCommand;
import org.jspecify.annotations.Nullable;

/** Decides whether the node rejects writes at the moment, because of its disk or its clock. */
public interface WriteRefusal {
  /** The kinds of write. A nearly full disk refuses only new data. */
  enum Kind {
    DATA,
    /** Rows of a restore or import. They are refused first, to leave room for other tables. */
    LOAD,
    /** Index rows follow accepted writes, and the index changes of deletions queue behind them. */
    DERIVED,
    DELETION
  }

  /** Returns the reply to a write of this kind, or null if the node accepts it. */
  @Nullable StorageReply replyTo(Kind kind);

  /** Returns the reply to a command that is refused because of its tables or keys, or null. */
  default @Nullable StorageReply replyToCommand(LogCommand.Body body) {
    return null;
  }
}
