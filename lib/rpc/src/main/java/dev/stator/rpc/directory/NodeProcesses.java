package dev.stator.rpc.directory;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds two processes that run as the same storage node. Kept in a member's memory. Thread-safe.
 *
 * <p>Recent calls from two processes prove nothing: one may have been killed, and its last calls
 * may arrive late. So each reply has a nonce, which the next call returns. A process is a duplicate
 * only if an earlier one has returned a nonce that was issued after the duplicate's first call.
 */
final class NodeProcesses {
  /** A process that has not called for longer is assumed to have ended. */
  static final Duration SILENCE_MAX = Duration.ofSeconds(5);

  private static final int PROCESSES_MAX = 8192;

  /**
   * @param contested whether an earlier process may still run
   * @param duplicateOf the IP address of an earlier process that is known to run, or null
   */
  record Verdict(long nonce, boolean contested, @Nullable String duplicateOf) {}

  /**
   * @param behind whether its directory is an old copy
   */
  record Call(
      String nodeId, long processId, String host, Duration uptime, long nonce, boolean behind) {}

  private record Key(String nodeId, long processId) {}

  private static final class Contact {
    String host = "";
    long startedNanos;
    long firstCallNanos;
    long lastCallNanos;
    long nonce;
    @Nullable Long provenAliveNanos;
  }

  private final LongSupplier nanoTime;
  private final SequencedMap<Key, Contact> contacts = new LinkedHashMap<>();

  NodeProcesses(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  synchronized Verdict called(Call call) {
    var own = update(call, nanoTime.getAsLong());
    boolean contested = false;
    for (var entry : contacts.entrySet()) {
      var other = entry.getValue();
      if (entry.getKey().nodeId().equals(call.nodeId())
          && other.startedNanos - own.startedNanos < 0) {
        contested = true;
        if (other.provenAliveNanos != null && other.provenAliveNanos - own.firstCallNanos > 0) {
          return new Verdict(own.nonce, true, other.host);
        }
      }
    }
    return new Verdict(own.nonce, contested, null);
  }

  private Contact update(Call call, long nowNanos) {
    contacts.values().removeIf(each -> nowNanos - each.lastCallNanos > SILENCE_MAX.toNanos());
    var key = new Key(call.nodeId(), call.processId());
    var contact = contacts.get(key);
    if (contact == null) {
      contact = new Contact();
      contact.host = call.host();
      contact.firstCallNanos = nowNanos;
      // A process that was paused while another took over must yield, however old it is.
      contact.startedNanos = nowNanos - (call.behind() ? 0 : call.uptime().toNanos());
    } else if (call.nonce() == contact.nonce) {
      contact.provenAliveNanos = contact.lastCallNanos;
    }
    contact.lastCallNanos = nowNanos;
    contact.nonce = ThreadLocalRandom.current().nextLong();
    contacts.putLast(key, contact);
    if (contacts.size() > PROCESSES_MAX) {
      contacts.pollFirstEntry();
    }
    return contact;
  }
}
