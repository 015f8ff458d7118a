package dev.stator.chaos.sim.network;

import dev.stator.replication.simulation.Simulation;
import dev.stator.runtime.concurrent.Scheduler;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Delivers messages and calls between processes. A process's address is its ID. */
public final class SimulatedNetwork {
  private static final long DELAY_NANOS_MAX = 1_000_000;
  private static final long SLOW_NANOS_MAX = 200_000_000;

  /** Long enough for a job to end and for the next one to run. */
  private static final long REPEAT_NANOS_MAX = 6_000_000_000L;

  private static final int SLOW_ONE_IN = 40;
  private static final int REPEAT_ONE_IN = 10;

  /** Observes the requests that a server handles. */
  public interface Observer {
    /** Called before the request is handled. Returns the consumer of its response. */
    Consumer<Object> received(Object request);
  }

  record Server(Scheduler scheduler, ServerServiceDefinition service, Observer observer) {}

  private final Simulation simulation;
  private final Map<String, Server> servers = new HashMap<>();
  private final Map<String, String> misdirected = new HashMap<>();
  private final Set<String> isolated = new HashSet<>();

  public SimulatedNetwork(Simulation simulation) {
    this.simulation = simulation;
  }

  /** Serves each call in a new thread of the process. */
  public void serve(String id, Scheduler scheduler, BindableService service, Observer observer) {
    servers.put(id, new Server(scheduler, service.bindService(), observer));
  }

  /** Returns a channel that supports blocking unary calls. */
  public Channel channel(String from, String address) {
    return new Channel() {
      @Override
      public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        return new SimulatedCall<>(
            SimulatedNetwork.this,
            from,
            misdirected.getOrDefault(address, address),
            method,
            Objects.requireNonNull(options.getExecutor()));
      }

      @Override
      public String authority() {
        return address;
      }
    };
  }

  /** Disconnects a process from all others, also for Raft, or connects it again. */
  public void isolate(String id, boolean disconnected) {
    simulation.isolate(id, disconnected);
    if (disconnected) {
      isolated.add(id);
    } else {
      isolated.remove(id);
    }
  }

  /**
   * Sets the process that receives the calls to an address, as after the reuse of an IP address.
   */
  public void resolve(String address, String id) {
    misdirected.put(address, id);
  }

  /** Delivers a message after a delay. Returns false if the processes are disconnected. */
  public boolean send(String from, String to, Runnable delivery) {
    if (isolated.contains(from) || isolated.contains(to)) {
      return false;
    }
    later(fails(SLOW_ONE_IN) ? SLOW_NANOS_MAX : DELAY_NANOS_MAX, delivery);
    return true;
  }

  /** Sometimes delivers a message again, several times and up to seconds later. */
  void maybeRepeat(Runnable delivery) {
    if (fails(REPEAT_ONE_IN)) {
      for (long nanos = REPEAT_NANOS_MAX; nanos > SLOW_NANOS_MAX; nanos /= 3) {
        later(nanos, delivery);
      }
    }
  }

  boolean fails(int oneIn) {
    return simulation.rough() && simulation.random().nextInt(oneIn) == 0;
  }

  private void later(long nanosMax, Runnable task) {
    simulation.later(1 + simulation.random().nextLong(nanosMax), task);
  }

  void schedule(Duration delay, Runnable task) {
    simulation.later(delay.toNanos(), task);
  }

  @Nullable Server server(String id) {
    return simulation.alive(id) ? servers.get(id) : null;
  }
}
