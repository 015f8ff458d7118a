package dev.stator.router.request.http;

import dev.stator.router.request.http.socket.ChannelWriter;
import dev.stator.router.request.http.socket.SocketInput;
import dev.stator.runtime.security.tls.ProcessTls;
import io.helidon.common.Builder;
import io.helidon.common.buffers.BufferData;
import io.helidon.common.buffers.DataWriter;
import io.helidon.common.socket.HelidonSocket;
import io.helidon.common.socket.PeerInfo;
import io.helidon.common.socket.SocketWriter;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.ListenerContext;
import io.helidon.webserver.ProxyProtocolData;
import io.helidon.webserver.Router;
import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http1.Http1Config;
import io.helidon.webserver.http1.Http1ConnectionSelector;
import io.helidon.webserver.spi.ServerConnection;
import io.helidon.webserver.spi.ServerConnectionSelector;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * Serves HTTP/1.0 and HTTP/1.1 with Helidon's HTTP/1.1 implementation, through {@link Http10Reader}
 * and {@link HttpVersionRules}. It must be the server's only selector: with several, Helidon
 * buffers the first bytes of a connection in the reader that this class replaces.
 */
final class HttpConnectionSelector implements ServerConnectionSelector {
  private static final int HEADER_BYTES_MAX = 64 << 10;
  private static final int REQUEST_LINE_BYTES_MAX = 16 << 10;

  private final Http1ConnectionSelector http11;
  private final ClientConnections connections;
  private final @Nullable ProcessTls tls;
  private final Router router;

  @SuppressWarnings("removal") // Helidon has no other way to make the Host header optional
  HttpConnectionSelector(
      ClientConnections connections, @Nullable ProcessTls tls, HttpRouting handler) {
    this.router = Router.builder().addRouting(new ExistingRouting(handler)).build();
    this.tls = tls;
    this.connections = connections;
    var config =
        Http1Config.builder()
            .maxHeadersSize(HEADER_BYTES_MAX)
            .maxPrologueLength(REQUEST_LINE_BYTES_MAX)
            .validateRequestHostHeader(false) // HttpVersionRules validates it
            .addReceiveListener(new HttpVersionRules())
            .build();
    http11 = Http1ConnectionSelector.builder().config(config).build();
  }

  @Override
  public int bytesToIdentifyConnection() {
    return 0;
  }

  @Override
  public Support supports(BufferData data) {
    return Support.SUPPORTED;
  }

  @Override
  public Set<String> supportedApplicationProtocols() {
    return http11.supportedApplicationProtocols();
  }

  @Override
  public ServerConnection connection(ConnectionContext context) {
    var socket = context.serverSocket();
    var client = connections.opened(socket::close);
    var input = new SocketInput(socket);
    client.setCloseCheck(input::hasEnded, /* blocks= */ false);
    var https = tls == null ? null : new HttpsSocket(socket, input, tls.apiEngine(), client);
    var stream = https == null ? socket : https;
    var reader = new Http10Reader(https == null ? input::next : https::get, client);
    var writer = https == null ? new ChannelWriter(socket) : SocketWriter.create(https);
    var http = http11.connection(new ContextWithStreams(context, router, stream, reader, writer));
    return new TrackedConnection(http, client, connections, https);
  }

  /** Helidon accepts a routing only from a builder. */
  private record ExistingRouting(HttpRouting build)
      implements Builder<ExistingRouting, HttpRouting> {}

  private record ContextWithStreams(
      ConnectionContext delegate,
      Router router,
      HelidonSocket serverSocket,
      Http10Reader dataReader,
      DataWriter dataWriter)
      implements ConnectionContext {
    @Override
    public ListenerContext listenerContext() {
      return delegate.listenerContext();
    }

    @Override
    public ExecutorService executor() {
      return delegate.executor();
    }

    @Override
    public Optional<ProxyProtocolData> proxyProtocolData() {
      return delegate.proxyProtocolData();
    }

    @Override
    public PeerInfo remotePeer() {
      return delegate.remotePeer();
    }

    @Override
    public PeerInfo localPeer() {
      return delegate.localPeer();
    }

    @Override
    public boolean isSecure() {
      return serverSocket.isSecure();
    }

    @Override
    public String socketId() {
      return delegate.socketId();
    }

    @Override
    public String childSocketId() {
      return delegate.childSocketId();
    }
  }
}
