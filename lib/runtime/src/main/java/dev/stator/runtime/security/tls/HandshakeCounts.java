package dev.stator.runtime.security.tls;

import io.netty.handler.ssl.SslHandler;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLongArray;
import javax.net.ssl.SSLSession;

/** Counts the TLS handshakes that the ports of one role have accepted. Thread-safe. */
public final class HandshakeCounts {
  /** A listening port. */
  public enum Port {
    API,
    DAX,
    GRPC,
    METRICS,
    RAFT,
    REGION
  }

  /** The result of a handshake. */
  public enum Result {
    FULL,
    RESUMED,
    FAILED
  }

  private final Map<Port, AtomicLongArray> counts = new ConcurrentHashMap<>();

  /** Begins a handshake. Close the result when it ends, unless the caller has sent nothing. */
  public Handshake begin(Port port) {
    return new Handshake(
        counts.computeIfAbsent(port, _ -> new AtomicLongArray(Result.values().length)));
  }

  /** Whether a handshake has begun on the port. */
  boolean isUsed(Port port) {
    return counts.containsKey(port);
  }

  @SuppressWarnings("EnumOrdinal")
  public long count(Port port, Result result) {
    var ofPort = counts.get(port);
    return ofPort == null ? 0 : ofPort.get(result.ordinal());
  }

  /** One handshake, which is counted once. */
  public static final class Handshake implements AutoCloseable {
    private final AtomicLongArray counts;
    private final long startedMillis = System.currentTimeMillis();
    private final AtomicBoolean counted = new AtomicBoolean();

    private Handshake(AtomicLongArray counts) {
      this.counts = counts;
    }

    /** A resumed session keeps the creation time of its full handshake. */
    public void completed(SSLSession session) {
      count(session.getCreationTime() < startedMillis ? Result.RESUMED : Result.FULL);
    }

    /** Counts the handler's handshake when it ends. */
    public void follow(SslHandler handler) {
      var _ =
          handler
              .handshakeFuture()
              .addListener(handshake -> {
                if (handshake.isSuccess()) {
                  completed(handler.engine().getSession());
                }
                close();
              });
    }

    /** Counts a failure, unless the handshake has completed. */
    @Override
    public void close() {
      count(Result.FAILED);
    }

    @SuppressWarnings("EnumOrdinal")
    private void count(Result result) {
      if (counted.compareAndSet(false, true)) {
        counts.incrementAndGet(result.ordinal());
      }
    }
  }
}
