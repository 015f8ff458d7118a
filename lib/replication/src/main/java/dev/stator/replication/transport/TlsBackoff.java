package dev.stator.replication.transport;

import dev.stator.runtime.security.connection.ThrottledWarning;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * Delays new connections to a peer whose TLS set-up or cluster does not match. Otherwise every Raft
 * group would repeat the handshake many times a second. Thread-safe.
 */
final class TlsBackoff {
  private static final long DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Failure(String message, long untilNanos) {}

  private final Map<String, Failure> failures = new ConcurrentHashMap<>();
  private final ThrottledWarning warning =
      new ThrottledWarning(LoggerFactory.getLogger(PeerClient.class));

  /** Records and logs a failure, and returns the exception for the caller. */
  IOException failed(String address, String reason) {
    String message = "Cannot connect to the Raft peer " + address + ": " + reason;
    warning.warn(message);
    return delay(address, message);
  }

  /** Records a failure, and returns the exception for the caller. */
  IOException delay(String address, String message) {
    failures.put(address, new Failure(message, System.nanoTime() + DELAY_NANOS));
    return new IOException(message);
  }

  /** Repeats a recent failure. */
  void check(String address) throws IOException {
    var failure = failures.get(address);
    if (failure != null && System.nanoTime() - failure.untilNanos < 0) {
      throw new IOException(failure.message);
    }
    failures.remove(address);
  }
}
