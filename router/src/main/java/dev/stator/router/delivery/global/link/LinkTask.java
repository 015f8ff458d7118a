package dev.stator.router.delivery.global.link;

import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.retry.Backoff;
import dev.stator.runtime.security.connection.ThrottledWarning;
import dev.stator.runtime.text.Shareable;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The task of a replication loop. It backs off while its rounds fail or make no progress. */
final class LinkTask implements BackgroundLoop.Task {
  private static final Logger LOG = LoggerFactory.getLogger(LinkTask.class);

  /** The work of a loop. Only the loop's thread calls it. */
  interface Work {
    Next round() throws IOException, InterruptedException;

    default void close() {}
  }

  /** When the next round starts, unless the loop is woken earlier. */
  sealed interface Next {
    Next NOW = new After(Duration.ZERO);
    Next SOON = new WithBackoff();

    record After(Duration delay) implements Next {}

    record WithBackoff() implements Next {}
  }

  private final String name;
  private final Function<Runnable, Work> workFactory;
  private final Backoff backoff = Backoff.ofMillis(10, 1_000);
  private final ThrottledWarning warning = new ThrottledWarning(LOG);
  private final BackgroundLoop loop = BackgroundLoop.virtual("global-links", this).withoutRetries();
  private @Nullable Work work;

  private LinkTask(String name, Function<Runnable, Work> workFactory) {
    this.name = name;
    this.workFactory = workFactory;
  }

  /**
   * @param name completes "Cannot" in the log
   * @param workFactory runs on the loop's thread, and receives the action that wakes the loop
   */
  static BackgroundLoop start(String name, Function<Runnable, Work> workFactory) {
    var loop = new LinkTask(name, workFactory).loop;
    loop.start();
    return loop;
  }

  @Override
  public Duration run() throws InterruptedException {
    if (work == null) {
      work = workFactory.apply(loop::wake);
    }
    try {
      if (work.round() instanceof Next.After(var delay)) {
        backoff.reset();
        return delay;
      }
    } catch (IOException | RuntimeException e) {
      if (!loop.isClosed()) {
        UnexpectedExceptions.check("global-link", e);
        LOG.debug("Cannot {}", name, e);
        warning.warn("Cannot {}, retrying: {}", new Shareable(name), e.toString());
      }
    }
    return backoff.next();
  }

  @Override
  public void woken() {
    backoff.reset();
  }

  @Override
  public void stopped() {
    if (work != null) {
      work.close();
    }
  }
}
