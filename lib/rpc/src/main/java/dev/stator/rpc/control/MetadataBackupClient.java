package dev.stator.rpc.control;

import com.google.protobuf.ByteString;
import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.proto.wire.DescribeRestoreRequest;
import dev.stator.proto.wire.FetchMetadataRequest;
import dev.stator.proto.wire.FetchSavedMetadataRequest;
import dev.stator.proto.wire.MetadataBackupServiceGrpc;
import dev.stator.proto.wire.RestoreChunk;
import dev.stator.proto.wire.RestoreMetadataReply;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the control plane's metadata, and sends restored metadata to a member. Calls block, and
 * throw {@link RefusedException} or {@link ControlPlaneUnavailableException}. Thread-safe.
 */
public final class MetadataBackupClient {
  private static final Duration TRANSFER_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration DESCRIBE_TIMEOUT = Duration.ofSeconds(5);
  private static final int CHUNK_BYTES = 256 << 10;

  /**
   * A member's part in a restore.
   *
   * @param address where the member answered
   * @param waiting whether it has no data and accepts a restore
   * @param generation 0 unless its metadata was restored
   */
  public record MemberState(
      String memberId,
      String address,
      ControlPlaneMembers members,
      boolean waiting,
      String clusterId,
      long generation) {}

  private final LeaderCalls calls;
  private final Function<String, Channel> channels;

  public MetadataBackupClient(ControlPlaneClient controlPlane, Function<String, Channel> channels) {
    this.calls = controlPlane.calls();
    this.channels = channels;
  }

  /**
   * Returns the leader's encoded state. It contains every change that was acknowledged before this
   * call.
   */
  public byte[] fetch() {
    return calls.leader(
        MetadataBackupServiceGrpc::newBlockingStub,
        TRANSFER_TIMEOUT,
        TRANSFER_TIMEOUT.toMillis(),
        MetadataBackupClient::download);
  }

  private static byte[] download(MetadataBackupServiceGrpc.MetadataBackupServiceBlockingStub stub) {
    var parts = new ArrayList<ByteString>();
    try {
      stub.fetchMetadata(FetchMetadataRequest.getDefaultInstance())
          .forEachRemaining(chunk -> parts.add(chunk.getData()));
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
        throw new RefusedException(
            "A control plane member runs a release before 0.2.0. Upgrade it, or read a member's data directory with --from-data.");
      }
      throw e;
    }
    return ByteString.copyFrom(parts).toByteArray();
  }

  /**
   * Has a waiting member read the encoded state in a cluster's newest intact cluster backup.
   * Returns no bytes if there is none.
   */
  public byte[] fetchSaved(String address, String clusterId) throws IOException {
    var parts = new ArrayList<ByteString>();
    try {
      MetadataBackupServiceGrpc.newBlockingStub(channels.apply(address))
          .withDeadlineAfter(TRANSFER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
          .fetchSavedMetadata(
              FetchSavedMetadataRequest.newBuilder().setClusterId(clusterId).build())
          .forEachRemaining(chunk -> parts.add(chunk.getData()));
    } catch (StatusRuntimeException e) {
      // A release that lacks the call has not saved a state either.
      if (e.getStatus().getCode() != Status.Code.UNIMPLEMENTED) {
        throw new IOException(e.getStatus().getDescription(), e);
      }
    }
    return ByteString.copyFrom(parts).toByteArray();
  }

  /** Returns null if no member responds at the address. */
  public static @Nullable MemberState describe(Function<String, Channel> channels, String address) {
    try {
      var reply =
          MetadataBackupServiceGrpc.newBlockingStub(channels.apply(address))
              .withDeadlineAfter(DESCRIBE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
              .describeRestore(DescribeRestoreRequest.getDefaultInstance());
      return new MemberState(
          reply.getMemberId(),
          address,
          ControlPlaneMembers.parse(reply.getMembers()),
          reply.getWaiting(),
          reply.getClusterId(),
          reply.getGeneration());
    } catch (StatusRuntimeException e) {
      return null;
    }
  }

  /**
   * Has a waiting member validate an encoded state and, unless {@code checkOnly}, install it
   * atomically.
   */
  public void restore(String address, byte[] state, boolean checkOnly) throws InterruptedException {
    var outcome = new Outcome();
    var upload =
        MetadataBackupServiceGrpc.newStub(channels.apply(address))
            .withDeadlineAfter(TRANSFER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
            .restoreMetadata(outcome);
    for (int at = 0; at < state.length; at += CHUNK_BYTES) {
      var data = ByteString.copyFrom(state, at, Math.min(CHUNK_BYTES, state.length - at));
      upload.onNext(RestoreChunk.newBuilder().setData(data).setCheckOnly(checkOnly).build());
    }
    upload.onCompleted();
    try {
      outcome.done.get();
    } catch (ExecutionException e) {
      var status = Status.fromThrowable(e);
      if (status.getCode() == Status.Code.FAILED_PRECONDITION) {
        throw new RefusedException(String.valueOf(status.getDescription()));
      }
      throw new ControlPlaneUnavailableException(
          "The member at %s failed during the restore: %s."
              .formatted(address, status.getDescription()),
          e);
    }
  }

  private static final class Outcome implements StreamObserver<RestoreMetadataReply> {
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    @Override
    public void onNext(RestoreMetadataReply reply) {}

    @Override
    public void onError(Throwable error) {
      done.completeExceptionally(error);
    }

    @Override
    public void onCompleted() {
      done.complete(null);
    }
  }
}
