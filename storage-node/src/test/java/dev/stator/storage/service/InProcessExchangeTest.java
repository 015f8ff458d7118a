package dev.stator.storage.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.stator.model.Bytes;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.runtime.concurrent.FlushScope;
import dev.stator.testing.Await;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class InProcessExchangeTest {
  private static final StorageCall WRITE = new StorageCall.Write(1, Bytes.EMPTY);
  private static final StorageCall READ = new StorageCall.Get(1, 1, Bytes.EMPTY, true);

  @Test
  void aBlockedLogDoesNotBlockTheCaller() {
    var log = new CompletableFuture<StorageReply>();
    var exchange =
        new InProcessExchange(_ -> {
          var reply = new CompletableFuture<StorageReply>();
          Runnable append = () -> reply.complete(log.join());
          if (!FlushScope.defer(append)) {
            append.run();
          }
          return reply;
        });

    var replies =
        assertTimeoutPreemptively(
            Await.TIMEOUT, () -> List.of(exchange.call(WRITE), exchange.call(READ)));

    log.complete(new StorageReply.NoPartition());
    replies.forEach(reply -> assertEquals(log.join(), reply.join()));
  }

  @Test
  void aFailedCallHasAnUnknownOutcome() {
    var exchange =
        new InProcessExchange(_ -> CompletableFuture.failedFuture(new IOException("disk error")));

    assertEquals(new StorageReply.Unknown(null), exchange.call(WRITE).join());
  }
}
