package dev.stator.control.service;

import com.google.protobuf.ByteString;
import dev.stator.proto.wire.StateChunk;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.health.UnexpectedExceptions;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.Semaphore;

/** Streams the metadata to another member, encoding it only as fast as that member reads. */
final class StateSender extends OutputStream {
  private static final int CHUNK_BYTES = 256 << 10;

  private final ServerCallStreamObserver<StateChunk> call;
  private final Semaphore callChanged = new Semaphore(0);

  private StateSender(ServerCallStreamObserver<StateChunk> call) {
    this.call = call;
  }

  /** Returns at once. The transfer ends when it is complete or the call's deadline cancels it. */
  static void start(DurableFile.Content state, ServerCallStreamObserver<StateChunk> call) {
    var sender = new StateSender(call);
    call.setOnReadyHandler(sender.callChanged::release);
    call.setOnCancelHandler(sender.callChanged::release);
    Thread.ofVirtual().name("state-sender").start(() -> sender.send(state));
  }

  private void send(DurableFile.Content state) {
    try {
      var out = new BufferedOutputStream(this, CHUNK_BYTES);
      state.writeTo(out);
      out.flush();
      call.onCompleted();
    } catch (IOException | RuntimeException e) {
      UnexpectedExceptions.check("state-sender", e);
      call.onError(Status.ABORTED.withDescription(e.getMessage()).asRuntimeException());
    }
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    while (!call.isReady()) {
      if (call.isCancelled()) {
        throw new IOException("The member cancelled the transfer");
      }
      callChanged.acquireUninterruptibly();
    }
    call.onNext(
        StateChunk.newBuilder().setData(ByteString.copyFrom(bytes, offset, length)).build());
  }
}
