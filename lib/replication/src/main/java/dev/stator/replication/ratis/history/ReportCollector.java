package dev.stator.replication.ratis.history;

import dev.stator.replication.ratis.history.HistoryMessages.Report;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks several replicas for their histories in parallel. Thread-safe. */
public final class ReportCollector {
  private static final Logger LOG = LoggerFactory.getLogger(ReportCollector.class);

  /** Sends one {@link HistoryMessages.Request}. Blocks. */
  public interface Call {
    Report ask(RaftPeer peer) throws IOException;
  }

  private final Call call;
  private final Executor executor;

  public ReportCollector(Call call, Executor executor) {
    this.call = call;
    this.executor = executor;
  }

  /** Returns the reports that arrive in time, by node ID. Does not ask {@code self}. */
  Map<String, Report> collect(Collection<RaftPeer> peers, String self, Duration timeout) {
    var calls = new TreeMap<String, CompletableFuture<@Nullable Report>>();
    for (var peer : peers) {
      String id = peer.getId().toString();
      if (!id.equals(self)) {
        var answer =
            CompletableFuture.<@Nullable Report>supplyAsync(() -> askOrNull(peer), executor);
        calls.put(id, answer.completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS));
      }
    }
    var reports = new TreeMap<String, Report>();
    calls.forEach((id, answer) -> {
      var report = answer.join();
      if (report != null) {
        reports.put(id, report);
      }
    });
    return reports;
  }

  private @Nullable Report askOrNull(RaftPeer peer) {
    try {
      return call.ask(peer);
    } catch (IOException unavailable) {
      LOG.debug("No history from {}: {}", peer, unavailable.toString());
      return null;
    }
  }
}
