package dev.stator.router.request.dispatch;

import dev.stator.model.key.XxHash64;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the SDK calls whose attempts this router has all throttled. None of those was applied,
 * so the next attempt can be throttled without asking its partition for an earlier result.
 *
 * <p>The table has a fixed size of 256 KiB. An entry that is overwritten only costs that question.
 * Thread-safe.
 */
final class ThrottledCalls {
  private static final int SLOTS = 1 << 15;

  /** Fingerprints of an invocation ID and the number of its next attempt. */
  private final AtomicLongArray expected = new AtomicLongArray(SLOTS);

  /** Returns the view of one request, which reads no header until it is used. */
  Attempt attempt(Function<String, @Nullable String> headers) {
    return new Attempt(headers);
  }

  private static long fingerprint(String invocationId, int attempt) {
    byte[] id = invocationId.getBytes(StandardCharsets.US_ASCII);
    return XxHash64.hash(id, 0, id.length, attempt) | Long.MIN_VALUE; // 0 marks an empty slot
  }

  private static int slot(long fingerprint) {
    return (int) fingerprint & (SLOTS - 1);
  }

  /** One request. */
  final class Attempt {
    private final Function<String, @Nullable String> headers;
    private @Nullable Boolean hasNoEarlierEffect;

    private Attempt(Function<String, @Nullable String> headers) {
      this.headers = headers;
    }

    /**
     * Whether every earlier attempt of the call, if any, is known to have been throttled. Removes
     * the entry, because a proxy can send a second copy of this attempt.
     */
    synchronized boolean hasNoEarlierEffect() {
      if (hasNoEarlierEffect == null) {
        int number = SdkHeaders.attemptNumber(headers);
        hasNoEarlierEffect = number == 1 || (number > 1 && take(number));
      }
      return hasNoEarlierEffect;
    }

    private boolean take(int number) {
      var id = SdkHeaders.invocationId(headers);
      if (id == null) {
        return false;
      }
      long fingerprint = fingerprint(id, number);
      return expected.compareAndSet(slot(fingerprint), fingerprint, 0);
    }

    /** Records that the whole request was throttled. */
    void throttled() {
      var id = SdkHeaders.invocationId(headers);
      if (id != null && hasNoEarlierEffect()) {
        long fingerprint = fingerprint(id, SdkHeaders.attemptNumber(headers) + 1);
        expected.set(slot(fingerprint), fingerprint);
      }
    }
  }
}
