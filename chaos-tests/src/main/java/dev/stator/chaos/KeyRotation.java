package dev.stator.chaos;

import dev.stator.admin.AdminException;
import dev.stator.admin.keys.KeysAdmin;
import dev.stator.chaos.check.Verdict;
import dev.stator.chaos.shell.Shell;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.rpc.control.KeysClient;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Rotates random data keys and the cluster key during a secure run. A version that is destroyed too
 * early makes data unreadable, which the other checkers find.
 */
final class KeyRotation implements AutoCloseable {
  static final String CHECKER = "keys";

  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final int CLUSTER_KEY_EVERY = 6;
  private static final Duration FINISH_TIMEOUT = Duration.ofMinutes(3);

  private final ClusterUnderTest cluster;
  private final Random random;
  private final AtomicInteger rotations = new AtomicInteger();
  private final BackgroundLoop loop;

  KeyRotation(ClusterUnderTest cluster, long seed) {
    this.cluster = cluster;
    this.random = new Random(seed);
    this.loop = new BackgroundLoop("key-rotation", this::rotate);
  }

  void start() {
    loop.start();
  }

  private Duration rotate() {
    var keys = new KeysAdmin(cluster.admin());
    try {
      var tables = List.copyOf(EncryptionState.of(cluster.admin().image()).tables().keySet());
      if (tables.isEmpty()) {
        return INTERVAL; // The members have started with empty directories.
      }
      String table = tables.get(random.nextInt(tables.size()));
      keys.change(
          rotations.get() % CLUSTER_KEY_EVERY == 0
              ? KeysClient::rotateClusterKey
              : leader -> leader.rotateTableKey(table));
      rotations.incrementAndGet();
    } catch (AdminException e) {
      // The control plane is down, or this key still has too many versions.
    }
    return INTERVAL;
  }

  /** Requires that re-encryption finishes, and that the old versions are destroyed. */
  Verdict judge() {
    if (rotations.get() == 0) {
      return new Verdict.Undecided("no key was rotated");
    }
    try {
      long deadline = System.nanoTime() + FINISH_TIMEOUT.toNanos();
      Shell.Finished waited;
      do {
        // The driver limits the time of one command.
        waited = cluster.administer(List.of("keys", "wait", "--timeout", "10"));
      } while (waited.exitCode() != 0 && System.nanoTime() < deadline);
      return waited.exitCode() == 0
          ? new Verdict.Pass(rotations + " rotations, and all old versions are destroyed")
          : new Verdict.Violation("re-encryption did not finish: " + waited.output());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
