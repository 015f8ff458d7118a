package dev.stator.runtime.diagnostics;

import dev.stator.runtime.net.Hosts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The results of TCP connections. An address that was not tried in time is in neither part.
 *
 * @param unreachable the error by address
 */
public record PortFacts(List<String> reachable, Map<String, String> unreachable) {
  public static final PortFacts NONE = new PortFacts(List.of(), Map.of());

  private static final Duration TIMEOUT = Duration.ofSeconds(4);
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
  static final int CONNECTIONS_MAX = 64;

  /**
   * Connects to each host:port and disconnects without sending. Blocks for at most four seconds.
   */
  public static PortFacts measure(Collection<String> addresses) throws InterruptedException {
    return measure(addresses, CONNECT_TIMEOUT, TIMEOUT);
  }

  static PortFacts measure(Collection<String> addresses, Duration connectTimeout, Duration timeout)
      throws InterruptedException {
    var errors = new ConcurrentHashMap<String, String>();
    var slots = new Semaphore(CONNECTIONS_MAX);
    var tasks = new ArrayList<Callable<Boolean>>();
    for (String address : new TreeSet<>(addresses)) {
      tasks.add(() -> {
        slots.acquire();
        try {
          connect(address, connectTimeout, errors);
          return true;
        } finally {
          slots.release();
        }
      });
    }
    // Not closed, because that would wait for DNS lookups, which cannot be interrupted.
    var executor = Executors.newVirtualThreadPerTaskExecutor();
    try {
      executor.invokeAll(tasks, timeout.toMillis(), TimeUnit.MILLISECONDS);
    } finally {
      executor.shutdownNow();
    }
    var unreachable = new TreeMap<>(errors);
    var reachable =
        unreachable.entrySet().stream()
            .filter(each -> each.getValue().isEmpty())
            .map(Map.Entry::getKey)
            .toList();
    reachable.forEach(unreachable::remove);
    return new PortFacts(reachable, unreachable);
  }

  /** Records an empty error for success. */
  private static void connect(String address, Duration timeout, Map<String, String> errors) {
    errors.put(address, "the name does not resolve");
    var target = new InetSocketAddress(Hosts.hostOf(address), Hosts.portOf(address));
    if (target.isUnresolved()) {
      return;
    }
    errors.remove(address);
    try (var socket = new Socket()) {
      socket.connect(target, (int) timeout.toMillis());
      errors.put(address, "");
    } catch (IOException e) {
      if (!Thread.currentThread().isInterrupted()) {
        errors.put(address, Objects.requireNonNullElse(e.getMessage(), e.toString()));
      }
    }
  }
}
