package dev.stator.chaos.scale;

import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;

/** Passes on the messages of a gRPC call, and its end. */
record Listener<T>(Consumer<T> message, Runnable completed, Consumer<Throwable> failed)
    implements StreamObserver<T> {
  @Override
  public void onNext(T value) {
    message.accept(value);
  }

  @Override
  public void onError(Throwable error) {
    failed.accept(error);
  }

  @Override
  public void onCompleted() {
    completed.run();
  }
}
