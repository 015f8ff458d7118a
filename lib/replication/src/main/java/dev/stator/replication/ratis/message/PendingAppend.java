package dev.stator.replication.ratis.message;

import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * An entry in flight in Ratis. It records whether the entry reached the log, which distinguishes a
 * rejection from an unknown outcome.
 */
public final class PendingAppend implements Message {
  private final long term;
  private final ByteString content;
  private volatile boolean logged;

  public PendingAppend(long term, byte[] entry) {
    this.term = term;
    content = UnsafeByteOperations.unsafeWrap(entry);
  }

  @Override
  public ByteString getContent() {
    return content;
  }

  /** Returns the term that the proposer requires. */
  public long term() {
    return term;
  }

  /** Called just before Ratis appends the entry. */
  public void beginsLogging() {
    logged = true;
  }

  public boolean mayBeLogged() {
    return logged;
  }
}
