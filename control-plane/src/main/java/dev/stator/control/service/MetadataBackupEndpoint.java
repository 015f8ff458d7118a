package dev.stator.control.service;

import dev.stator.control.cluster.membership.MemberDirectory;
import dev.stator.control.core.metadata.apply.MetadataState;
import dev.stator.proto.wire.DescribeRestoreReply;
import dev.stator.proto.wire.DescribeRestoreRequest;
import dev.stator.proto.wire.FetchMetadataRequest;
import dev.stator.proto.wire.FetchSavedMetadataRequest;
import dev.stator.proto.wire.MetadataBackupServiceGrpc;
import dev.stator.proto.wire.RestoreChunk;
import dev.stator.proto.wire.RestoreMetadataReply;
import dev.stator.proto.wire.StateChunk;
import dev.stator.runtime.file.ChecksummedFile;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.zip.CRC32C;

/** The gRPC service that sends the metadata to a backup command, and receives restored metadata. */
public final class MetadataBackupEndpoint
    extends MetadataBackupServiceGrpc.MetadataBackupServiceImplBase {
  /** Far more than the limits on tables and properties allow. */
  private static final long UPLOAD_BYTES_MAX = 1L << 30;

  private final Leadership leadership;
  private final MetadataState state;
  private final MemberDirectory directory;
  private final Target target;
  private final AtomicBoolean uploading = new AtomicBoolean();

  /** The member's data directory, as a restore sees it. */
  public interface Target {
    /** Whether the directory has no data and accepts a restore. */
    boolean waiting();

    /** The directory's cluster, or empty. */
    String clusterId();

    long generation();

    /** Writes the state in a cluster's newest intact cluster backup, or nothing. */
    void writeSavedState(String clusterId, OutputStream out) throws IOException;

    /** The temporary file for an upload. */
    Path uploadFile();

    /** Validates the uploaded state and, unless {@code checkOnly}, installs it. */
    void install(boolean checkOnly) throws IOException;
  }

  public MetadataBackupEndpoint(
      Leadership leadership, MetadataState state, MemberDirectory directory, Target target) {
    this.leadership = leadership;
    this.state = state;
    this.directory = directory;
    this.target = target;
  }

  @Override
  public void fetchMetadata(FetchMetadataRequest request, StreamObserver<StateChunk> observer) {
    try {
      if (leadership.confirm() >= 0 && !state.metadata().image().clusterId().isEmpty()) {
        StateSender.start(state::writeTo, (ServerCallStreamObserver<StateChunk>) observer);
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    observer.onError(
        Status.UNAVAILABLE.withDescription("this member does not lead").asRuntimeException());
  }

  @Override
  public void fetchSavedMetadata(
      FetchSavedMetadataRequest request, StreamObserver<StateChunk> observer) {
    if (!target.waiting()) {
      observer.onError(Responder.refused(notWaiting()));
      return;
    }
    StateSender.start(
        out -> target.writeSavedState(request.getClusterId(), out),
        (ServerCallStreamObserver<StateChunk>) observer);
  }

  private String notWaiting() {
    return "Member " + directory.selfId() + " is not waiting for a restore.";
  }

  @Override
  public void describeRestore(
      DescribeRestoreRequest request, StreamObserver<DescribeRestoreReply> observer) {
    observer.onNext(
        DescribeRestoreReply.newBuilder()
            .setMemberId(directory.selfId())
            .setMembers(directory.current().format())
            .setWaiting(target.waiting())
            .setClusterId(target.clusterId())
            .setGeneration(target.generation())
            .build());
    observer.onCompleted();
  }

  @Override
  public StreamObserver<RestoreChunk> restoreMetadata(
      StreamObserver<RestoreMetadataReply> observer) {
    return new Upload(observer);
  }

  /** Writes one upload to the temporary file. gRPC calls it from one thread at a time. */
  private final class Upload implements StreamObserver<RestoreChunk> {
    private final StreamObserver<RestoreMetadataReply> reply;
    private final CRC32C received = new CRC32C();
    private long bytes;
    private boolean ownsFile;
    private boolean checkOnly;
    private boolean failed;

    Upload(StreamObserver<RestoreMetadataReply> reply) {
      this.reply = reply;
    }

    @Override
    public void onNext(RestoreChunk chunk) {
      if (failed) {
        return;
      }
      try {
        if (!ownsFile) {
          begin();
        }
        checkOnly |= chunk.getCheckOnly();
        bytes += chunk.getData().size();
        if (bytes > UPLOAD_BYTES_MAX) {
          throw new IOException("The metadata exceeds 1 GiB.");
        }
        received.update(chunk.getData().asReadOnlyByteBuffer());
        Files.write(target.uploadFile(), chunk.getData().toByteArray(), StandardOpenOption.APPEND);
      } catch (IOException e) {
        refuse(e);
      }
    }

    private void begin() throws IOException {
      if (!target.waiting()) {
        throw new IOException(notWaiting());
      }
      if (!uploading.compareAndSet(false, true)) {
        throw new IOException("Another restore is in progress.");
      }
      ownsFile = true;
      Files.write(target.uploadFile(), new byte[0]);
    }

    @Override
    public void onCompleted() {
      if (failed) {
        return;
      }
      if (!ownsFile) {
        // gRPC gives the same status to a unary call without a request.
        reply.onError(
            Status.INTERNAL.withDescription("Half-closed without a request").asRuntimeException());
        return;
      }
      try {
        ChecksummedFile.require(
            target.uploadFile(),
            received.getValue(),
            "it differs from what was uploaded. Check the disk, and restore again.");
        target.install(checkOnly);
      } catch (IOException | RuntimeException e) {
        refuse(e);
        return;
      }
      release();
      reply.onNext(RestoreMetadataReply.getDefaultInstance());
      reply.onCompleted();
    }

    @Override
    public void onError(Throwable error) {
      release();
    }

    private void refuse(Exception cause) {
      failed = true;
      release();
      reply.onError(Responder.refused(String.valueOf(cause.getMessage())));
    }

    private void release() {
      if (!ownsFile) {
        return;
      }
      ownsFile = false;
      try {
        Files.deleteIfExists(target.uploadFile());
      } catch (IOException e) {
        // The next upload overwrites the file.
      } finally {
        uploading.set(false);
      }
    }
  }
}
