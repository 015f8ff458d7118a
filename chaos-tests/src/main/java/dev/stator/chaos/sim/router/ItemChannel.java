package dev.stator.chaos.sim.router;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A gRPC channel whose only calls are {@link ItemStream}s. It stays open for the whole run. */
final class ItemChannel extends ManagedChannel {
  private final String node;
  private final Supplier<ItemStream> streams;

  ItemChannel(String node, Supplier<ItemStream> streams) {
    this.node = node;
    this.streams = streams;
  }

  @Override
  @SuppressWarnings("unchecked") // ItemService has one method.
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    return (ClientCall<Q, R>) streams.get();
  }

  @Override
  public String authority() {
    return node;
  }

  @Override
  public ManagedChannel shutdown() {
    return this;
  }

  @Override
  public ManagedChannel shutdownNow() {
    return this;
  }

  @Override
  public boolean isShutdown() {
    return false;
  }

  @Override
  public boolean isTerminated() {
    return false;
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return false;
  }
}
