package dev.stator.storage.serving;

import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.rpc.node.CallContext;
import java.util.concurrent.CompletableFuture;

/** Answers the calls to one replica. Thread-safe; never blocks. */
public interface CallHandler {
  CompletableFuture<StorageReply> call(StorageCall call, CallContext context);

  /** For a caller without a deadline. */
  default CompletableFuture<StorageReply> call(StorageCall call) {
    return call(call, CallContext.NONE);
  }
}
