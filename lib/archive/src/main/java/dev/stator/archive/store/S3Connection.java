package dev.stator.archive.store;

import java.io.IOException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Creates the S3 client at its first use, so that an idle process loads no class of the SDK. */
final class S3Connection implements AutoCloseable {
  private final ObjectStoreConfig config;
  private final ReentrantLock lock = new ReentrantLock();
  private final ConditionProbe probe = new ConditionProbe();
  private @Nullable S3Calls calls;
  private boolean closed;

  S3Connection(ObjectStoreConfig config) {
    this.config = config;
  }

  ConditionProbe probe() {
    return probe;
  }

  S3Calls calls() throws IOException {
    lock.lock();
    try {
      if (closed) {
        throw new IOException("The object store is closed.");
      }
      if (calls == null) {
        calls = new S3Calls(S3Clients.create(config), config.region());
      }
      return calls;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      if (calls != null) {
        calls.close();
      }
    } finally {
      lock.unlock();
    }
  }
}
