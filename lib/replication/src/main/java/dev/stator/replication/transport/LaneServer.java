package dev.stator.replication.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.replication.memory.BufferPool;
import java.io.IOException;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server's end of a {@link Lane}. One thread reads the requests and passes them to the service.
 * Each reply is written as soon as it is ready, by the thread that completes it.
 *
 * <p>A request holds memory until it is answered. If there is none it is refused at once, because
 * waiting would delay the requests behind it.
 */
final class LaneServer {
  private static final Logger LOG = LoggerFactory.getLogger(LaneServer.class);

  private final Connection connection;
  private final PeerServer.Service service;
  private final BufferPool memory;
  private final LaneWriter writer;
  private final Map<Long, CompletableFuture<byte[]>> unanswered = new ConcurrentHashMap<>();
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private long requestsRead;

  LaneServer(Connection connection, PeerServer.Service service, BufferPool memory) {
    this.connection = connection;
    this.service = service;
    this.memory = memory;
    this.writer = new LaneWriter(connection);
  }

  /** Runs the service on the reading thread. Returns when the connection has ended. */
  void serve(BlockedThreadReplacer threadReplacer) {
    threadReplacer.run(this::nextRequest);
    ended.join();
  }

  /** Runs each request on one of the threads. Returns when the connection has ended. */
  void serve(Executor threads) {
    for (var request = nextRequest(); request != null; request = nextRequest()) {
      threads.execute(request);
    }
  }

  private @Nullable Runnable nextRequest() {
    try {
      return read();
    } catch (IOException | RuntimeException failed) {
      LOG.debug("the lane from {} ended", connection.remoteAddress(), failed);
      connection.close();
      // Ratis never completes a write that is queued when its log closes.
      unanswered
          .values()
          .forEach(reply -> reply.orTimeout(PeerServer.ANSWER_SECONDS_MAX, TimeUnit.SECONDS));
      ended.complete(true);
      return null;
    }
  }

  private Runnable read() throws IOException {
    var header = connection.readHeader();
    int id = connection.readCallId();
    int bytes = header.length();
    if (bytes > Lane.REQUEST_BYTES_MAX || unanswered.size() >= Lane.CALLS_MAX) {
      throw new ProtocolException("the peer exceeds the limits of a lane");
    }
    if (header.kind() == Lane.KIND) {
      connection.skipBody(header);
      send(id, Lane.KIND, new byte[0]);
      return () -> {};
    }
    if (!memory.reserve(bytes, Duration.ZERO)) {
      connection.skipBody(header);
      refuse(id, "no memory for a request of " + bytes + " bytes");
      return () -> {};
    }
    byte[] request;
    try {
      request = connection.readBody(header);
    } catch (IOException failed) {
      memory.release(bytes);
      throw failed;
    }
    var reply = new CompletableFuture<byte[]>();
    long number = ++requestsRead;
    unanswered.put(number, reply);
    reply.whenComplete((body, failure) -> {
      unanswered.remove(number);
      memory.release(bytes);
      if (failure == null) {
        send(id, header.kind(), body);
      } else {
        refuse(id, failure.toString());
      }
    });
    return () -> answer(header.kind(), request, reply);
  }

  private void answer(int kind, byte[] request, CompletableFuture<byte[]> reply) {
    CompletableFuture<byte[]> answer;
    try {
      answer = PeerServer.answer(service, kind, request);
    } catch (Error fatal) {
      reply.completeExceptionally(fatal); // The lane stays open, so the caller would wait.
      throw fatal;
    }
    answer.whenComplete((body, failure) -> {
      if (failure == null) {
        reply.complete(body);
      } else {
        reply.completeExceptionally(failure);
      }
    });
  }

  private void refuse(int id, String reason) {
    send(id, Connection.REFUSAL, reason.getBytes(UTF_8));
  }

  private void send(int id, int kind, byte[] body) {
    writer.add(id, kind, body);
    writer.flush();
  }
}
