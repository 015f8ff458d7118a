package dev.stator.api.compatibility;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.stator.testing.Checkout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;

/**
 * Keeps the fixture checks of one test JVM from running during the rolling upgrade of another. The
 * upgrade starts many JVMs without an AOT cache, which leave a single server too little CPU.
 */
final class UpgradeTestLock implements AutoCloseable {
  private final FileChannel file;

  private UpgradeTestLock(boolean shared) {
    var path = Checkout.ROOT.resolve("chaos-tests/api-tests/target/upgrade-test.lock");
    try {
      file = FileChannel.open(path, CREATE, READ, WRITE);
      file.lock(0, Long.MAX_VALUE, shared);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static UpgradeTestLock shared() {
    return new UpgradeTestLock(true);
  }

  static UpgradeTestLock exclusive() {
    return new UpgradeTestLock(false);
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
