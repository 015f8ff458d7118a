package dev.stator.deploy.warmup;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/** A TLS connection between two engines of this process, without a socket. Used by one thread. */
final class MemoryConnection {
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int ROUNDS_MAX = 1_000;
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  /**
   * @param arrived the records that this engine has not read yet
   */
  private record End(SSLEngine engine, ByteBuffer arrived) {
    End(SSLEngine engine) {
      this(engine, ByteBuffer.allocate(BUFFER_BYTES));
    }
  }

  private final End client;
  private final End server;
  private final ByteBuffer discarded = ByteBuffer.allocate(BUFFER_BYTES);

  MemoryConnection(SSLEngine client, SSLEngine server) {
    this.client = new End(client);
    this.server = new End(server);
  }

  /** Sends bytes from the server to the client. The first call also makes the handshake. */
  void respond(byte[] bytes, int offset, int count) throws SSLException {
    var response = ByteBuffer.wrap(bytes, offset, count);
    for (int round = 0; response.hasRemaining(); round++) {
      if (round == ROUNDS_MAX) {
        throw new SSLException("the connection makes no progress");
      }
      step(client, NOTHING, server);
      step(server, response, client);
    }
  }

  private void step(End end, ByteBuffer toSend, End peer) throws SSLException {
    end.engine.unwrap(end.arrived.flip(), discarded.clear());
    end.arrived.compact();
    while (end.engine.getHandshakeStatus() == HandshakeStatus.NEED_TASK) {
      end.engine.getDelegatedTask().run();
    }
    end.engine.wrap(toSend, peer.arrived);
  }
}
