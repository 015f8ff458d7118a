package dev.stator.chaos.sim.transaction;

import dev.stator.coordination.transaction.Partitioner;
import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests by a partition map that may be outdated, over a network that loses, delays and
 * duplicates messages.
 */
final class SimulatedRouter implements Partitioner {
  private static final int LATENCY_MILLIS_MAX = 4;
  private static final int DELAY_MILLIS_MAX = 400;
  private static final int TIMEOUT_MILLIS = 30;
  private static final int BACKOFF_MILLIS_MAX = 20;
  private static final int TRIES_MAX = 12;
  private static final int LOST_PERCENT = 2;
  private static final int DELAYED_PERCENT = 2;
  private static final int DUPLICATED_PERCENT = 8;

  /**
   * How often a timeout is the last one, and how often the router pauses before it notices a
   * timeout.
   */
  private static final int GIVE_UP_PERCENT = 10;

  private static final int PAUSE_PERCENT = 15;

  /** Receives a partition's response. Null means that the key has moved. */
  interface Responder<T> {
    void respond(@Nullable T response);
  }

  /** What a partition does with a request. */
  interface Handler<T> {
    void handle(SimulatedPartition partition, Responder<T> responder);
  }

  /**
   * The end of a call.
   *
   * @param response null if the router gave up
   * @param repeated whether more than one copy of the request was sent
   */
  record Reply<T>(@Nullable T response, boolean repeated) {}

  private final EventLoop loop;
  private final SimulatedCluster cluster;
  private final Set<Long> unresponsive = new HashSet<>();
  private NavigableMap<Bytes, SimulatedPartition> map;

  SimulatedRouter(EventLoop loop, SimulatedCluster cluster) {
    this.loop = loop;
    this.cluster = cluster;
    this.map = cluster.map();
  }

  /** Returns the handler that proposes a command. */
  static Handler<Outcome> proposing(LogCommand command) {
    var encoded = CommandCodec.encode(command);
    return (partition, responder) ->
        partition.propose(
            encoded,
            outcome -> responder.respond(outcome instanceof Outcome.Moved ? null : outcome));
  }

  @Override
  public long partitionOf(Bytes key) {
    return target(key).id();
  }

  @Override
  public boolean isUnresponsive(Bytes key) {
    return unresponsive.contains(partitionOf(key));
  }

  /** Returns the range of a key's partition in this router's map. */
  KeyRange rangeOf(Bytes key) {
    return new KeyRange(Objects.requireNonNull(map.floorKey(key)), map.higherKey(key));
  }

  private SimulatedPartition target(Bytes key) {
    return Objects.requireNonNull(map.floorEntry(key)).getValue();
  }

  /** Repeats a request until the partition that holds the key responds, or the router gives up. */
  <T> void call(Bytes key, Handler<T> handler, Consumer<Reply<T>> then) {
    new Call<>(key, handler, then).send();
  }

  /** Makes concurrent calls, and continues with all their responses in order. */
  <T> void callAll(
      List<Bytes> keys, IntFunction<Handler<T>> handlers, Consumer<List<@Nullable T>> then) {
    var replies = new TreeMap<Integer, Reply<T>>();
    for (int i = 0; i < keys.size(); i++) {
      int position = i;
      call(
          keys.get(i),
          handlers.apply(i),
          reply -> {
            replies.put(position, reply);
            if (replies.size() == keys.size()) {
              var responses = new ArrayList<@Nullable T>();
              replies.values().forEach(each -> responses.add(each.response()));
              then.accept(responses);
            }
          });
    }
  }

  /** Sends a request without retries, and ignores the response. */
  <T> void sendOnce(Bytes key, Handler<T> handler) {
    transmit(key, handler, _ -> {});
  }

  /** Returns the number of copies that the network makes. */
  private <T> int transmit(Bytes key, Handler<T> handler, Responder<T> responder) {
    var partition = target(key);
    Runnable arrival =
        () -> {
          if (partition.isAvailable()) {
            handler.handle(partition, response -> deliver(() -> responder.respond(response)));
          }
        };
    deliver(arrival);
    if (!loop.fault(DUPLICATED_PERCENT)) {
      return 1;
    }
    loop.count("duplicated message");
    loop.within(DELAY_MILLIS_MAX / 4, arrival);
    return 2;
  }

  private void deliver(Runnable arrival) {
    if (loop.fault(LOST_PERCENT)) {
      loop.count("lost message");
    } else {
      loop.within(loop.fault(DELAYED_PERCENT) ? DELAY_MILLIS_MAX : LATENCY_MILLIS_MAX, arrival);
    }
  }

  private final class Call<T> {
    private final Bytes key;
    private final Handler<T> handler;
    private final Consumer<Reply<T>> then;
    private int tries;
    private int copies;
    private boolean ended;

    Call(Bytes key, Handler<T> handler, Consumer<Reply<T>> then) {
      this.key = key;
      this.handler = handler;
      this.then = then;
    }

    void send() {
      int current = ++tries;
      copies +=
          transmit(
              key,
              handler,
              response -> {
                if (response != null) {
                  unresponsive.remove(partitionOf(key));
                  end(response);
                } else {
                  map = cluster.map();
                  loop.within(BACKOFF_MILLIS_MAX, () -> retry(current, false));
                }
              });
      loop.after(
          TIMEOUT_MILLIS
              + (loop.fault(PAUSE_PERCENT) ? loop.random().nextLong(DELAY_MILLIS_MAX) : 0),
          () -> retry(current, loop.fault(GIVE_UP_PERCENT)));
    }

    private void retry(int failedTry, boolean giveUp) {
      if (ended || failedTry != tries) {
        return;
      }
      unresponsive.add(partitionOf(key));
      if (giveUp || tries == TRIES_MAX) {
        loop.count("request without response");
        end(null);
      } else {
        send();
      }
    }

    private void end(@Nullable T response) {
      if (!ended) {
        ended = true;
        then.accept(new Reply<>(response, copies > 1));
      }
    }
  }
}
