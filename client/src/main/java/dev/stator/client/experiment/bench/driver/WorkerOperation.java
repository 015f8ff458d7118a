package dev.stator.client.experiment.bench.driver;

import dev.stator.client.experiment.result.PatternRecorder;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A worker's current operation. One object per worker is reused for all of its operations. */
public final class WorkerOperation {
  public Op op = Op.GET;
  public long key;
  public long sequence;

  /** The JSON of the request; null to use the {@link RequestTemplate}. */
  public @Nullable String body;

  /** All keys of a transaction. The first is also {@link #key}. */
  public long[] transactionKeys = {};

  /** Accepts the tokens that a transaction may have; null for any token. */
  public @Nullable Predicate<String> tokenFilter;

  /** The field that an update writes, if items have several. */
  public int field;

  /** The limit of a {@link Op#RANGE_QUERY}. */
  public int limit = 1;

  /** Records this operation; null if it is not measured. */
  public @Nullable PatternRecorder pattern;

  /** Returns the request's JSON for {@link #pattern}, if there is no body and no template. */
  public @Nullable Supplier<String> requestJson;

  /** The positions of a {@link Template}'s values. It can be longer than they need. */
  public long[] positions = {};

  /** Writes the JSON of the request, unless there is a {@link #body}. */
  @Nullable Template template;

  public int attempts;

  /** Whether an attempt failed in a way that does not tell whether it was applied. */
  public boolean hadAmbiguousAttempt;

  /** The scheduled start. Latency counts from here, to avoid coordinated omission. */
  public long intendedNanos;

  /** Whether the client stopped waiting for the latest attempt. */
  boolean timedOut;

  private boolean continues;

  /** The JSON of a request with gaps. Implementations are thread-safe. */
  public interface Template {
    /** Returns the number of positions that decide the content of the gaps. */
    int slotCount();

    int bytesMax();

    /** Writes the JSON at the start of {@code out}, and returns its length. */
    int write(long[] positions, byte[] out);
  }

  /** Starts an operation with a template. Returns its positions, which the caller fills in. */
  public long[] setGenerated(Op newOp, Template newTemplate) {
    set(newOp, 0, 0);
    template = newTemplate;
    if (positions.length < newTemplate.slotCount()) {
      positions = new long[newTemplate.slotCount()];
    }
    return positions;
  }

  public void set(Op newOp, long newKey, long newSequence) {
    op = newOp;
    key = newKey;
    sequence = newSequence;
    body = null;
    template = null;
    continues = false;
  }

  /**
   * Called from {@link Work#done} to send another request for the same key. The requests count as
   * one operation, whose latency covers them all.
   */
  public void continueWith(Op nextOp) {
    op = nextOp;
    continues = true;
  }

  String requestText() {
    if (body != null) {
      return body;
    }
    if (template == null) {
      return requestJson == null ? "" : requestJson.get();
    }
    byte[] json = new byte[template.bytesMax()];
    return new String(json, 0, template.write(positions, json), StandardCharsets.UTF_8);
  }

  public boolean continues() {
    return continues;
  }

  /** Resets the state that belongs to one request and its retries. */
  void beginRequest() {
    continues = false;
    attempts = 0;
    hadAmbiguousAttempt = false;
  }

  /**
   * Returns whether the server has promised that a write with this result has no effect. An earlier
   * attempt that timed out can still be applied after a retry was rejected.
   */
  public boolean wasRejected(Result result) {
    return (result == Result.THROTTLED || result == Result.CONFLICT) && !hadAmbiguousAttempt;
  }
}
