package dev.stator.router.request.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.stator.model.error.ErrorCode;
import dev.stator.router.request.http.HttpResponse.Head;
import dev.stator.router.request.http.socket.BufferPool;
import dev.stator.router.request.http.socket.ClientSocket;
import dev.stator.router.request.http.socket.EventLoops;
import dev.stator.router.support.memory.RequestMemory;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.security.connection.PlaintextPeerException;
import dev.stator.runtime.security.connection.ThrottledWarning;
import dev.stator.runtime.security.tls.ProcessTls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.stream.ChunkedWriteHandler;
import io.netty.handler.timeout.ReadTimeoutException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.channels.ClosedChannelException;
import java.util.Objects;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the requests of one connection in order, each on a new virtual thread. It reports its
 * progress to a {@link ClientConnection}, whose deadlines close the socket.
 *
 * <p>The state belongs to the event loop. The next request is decoded only after the previous
 * response has been written, but the socket is read meanwhile, to notice a client that leaves.
 */
final class HttpConnection extends ChannelInboundHandlerAdapter implements RequestDecoder.Receiver {
  private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);
  private static final ThrottledWarning SERVER_FAULT = new ThrottledWarning(LOG);
  private static final ThreadFactory THREADS = Thread.ofVirtual().name("http").factory();

  /** Reading pauses when more input than this waits to be decoded. */
  private static final int UNDECODED_BYTES_MAX = 512;

  /**
   * The parts that the connections of a port share.
   *
   * @param tls null for plain HTTP
   * @param onEnded is called when a connection is closed and its handler has returned
   */
  record Port(
      RequestHandler handler,
      ClientConnections connections,
      BufferPool buffers,
      @Nullable ProcessTls tls,
      Consumer<HttpConnection> onEnded) {}

  private final Port port;
  private final SocketChannel channel;
  private final InetAddress peer;
  private final ClientSocket socket;
  private final ClientConnection client;
  private final ResponseOutput output;
  private final Runnable beforeBodyWait = this::beforeBodyWait;
  private RequestDecoder decoder = new RequestDecoder(this);

  /** Not null from a request's head until its response has been written. */
  private @Nullable RequestBody body;

  private volatile @Nullable Thread handlerThread;
  private boolean startsHandler;
  private int undecodedBytes;
  private boolean closing;
  private boolean closed;

  HttpConnection(SocketChannel channel, Port port) {
    this.port = port;
    this.channel = channel;
    this.peer = channel.remoteAddress().getAddress();
    this.socket = new ClientSocket(channel);
    this.client = port.connections().opened(socket::abort);
    this.output = new ResponseOutput(channel, port.tls() != null, client::progress);
  }

  /** Sets up the pipeline. */
  void start() {
    client.setCloseChecks(socket::pollEnded, socket::hasEnded);
    var tls = port.tls();
    if (tls != null) {
      socket.requireTls(
          () -> {
            client.handshakeStarted();
            return tls.apiEngine();
          },
          client::awaitHandshake,
          tls.handshakes());
    }
    channel
        .pipeline()
        .addLast(socket, decoder, new HttpResponseEncoder(), new ChunkedWriteHandler(), this);
  }

  @Override
  public boolean wantsInput() {
    return !closing && channel.isOpen() && (body == null || body.wantsInput());
  }

  @Override
  public boolean hasInputEnded() {
    return socket.hasEnded();
  }

  @Override
  public void onHeadBytes(int count) throws IOException {
    if (!client.received(count)) {
      throw new IOException("There is no memory for large headers");
    }
  }

  @Override
  public void onHead(RequestDecoder.Head head) {
    var memory = client.beginRequest();
    body = new RequestBody(head.contentLength());
    handlerThread = THREADS.newThread(() -> handle(head, memory));
    startsHandler = true; // after the part of the body that has arrived is decoded
  }

  @Override
  public void onContent(ByteBuf content, boolean last) {
    client.progress(content.readableBytes());
    Objects.requireNonNull(body).add(content, last);
  }

  @Override
  public void onFailure(IOException failure) {
    if (body != null) {
      body.fail(failure);
    } else if (failure instanceof MalformedRequestException malformed) {
      // This is the client's fault, so it is neither counted as a server error nor logged.
      refuse(malformed.status(), null, new byte[0]);
    } else {
      close(/* inputUnread= */ false);
    }
  }

  @Override
  public void onStopped(int bufferedBytes) {
    undecodedBytes = bufferedBytes;
    if (startsHandler) {
      startsHandler = false;
      Objects.requireNonNull(handlerThread).start();
    }
    socket.setPaused(bufferedBytes > UNDECODED_BYTES_MAX && !wantsInput());
  }

  private void resume() {
    decoder = decoder.resume(channel.pipeline());
  }

  /** Runs on the request's thread. */
  private void handle(RequestDecoder.Head head, RequestMemory memory) {
    boolean keepAlive = false;
    try (memory) {
      keepAlive = port.handler().handle(this, head, memory);
    } catch (RuntimeException | Error e) {
      report(e);
    } finally {
      if (!EventLoops.tryExecute(channel.eventLoop(), finishing(keepAlive))) {
        release();
      }
    }
  }

  private Runnable finishing(boolean keepAlive) {
    return () -> {
      handlerThread = null;
      var _ = output.finish().addListener(sent -> endRequest(keepAlive && sent.isSuccess()));
    };
  }

  private void endRequest(boolean keepAlive) {
    boolean complete = Objects.requireNonNull(body).isComplete();
    body = null;
    client.endRequest();
    if (closed) {
      release();
    } else if (keepAlive && complete) {
      resume();
    } else {
      close(!complete || undecodedBytes > 0);
    }
  }

  /** Sends a response without running a handler, and closes the connection. */
  private void refuse(int status, @Nullable Header type, byte[] content) {
    closing = true;
    client.enter(ClientConnection.Phase.RESPONSE);
    var response = new HttpResponse(output, ResponseIds.next());
    response.closeConnection();
    response.send(new Head(status, type, content.length, HttpResponse.NO_CRC), content);
    var _ = output.finish().addListener(_ -> close(/* inputUnread= */ true));
  }

  /** Answers in the API's error format, so that the SDKs show the message. */
  private void refusePlainHttp() {
    var error =
        "{\"__type\":\"%s\",\"message\":\"This port serves HTTPS. Use an https:// endpoint.\"}\n"
            .formatted(ErrorCode.VALIDATION.type());
    refuse(400, ResponseWriter.TYPE_JSON_1_0, error.getBytes(US_ASCII));
  }

  private void close(boolean inputUnread) {
    closing = true;
    if (inputUnread && channel.isActive()) {
      client.endRequest(); // It now counts as idle, so a drain or a new connection may close it.
      socket.closeAfterClient(client.limits().stallTimeout());
    } else {
      client.enter(ClientConnection.Phase.RESPONSE); // the deadline of the TLS alert
      var _ = channel.close();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event == ClientSocket.Event.INPUT_ENDED || event instanceof SslCloseCompletionEvent) {
      socket.markEnded();
      resume();
    } else if (event == SslHandshakeCompletionEvent.SUCCESS) {
      client.handshakeEnded();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
    if (failure instanceof PlaintextPeerException) {
      refusePlainHttp();
      return;
    }
    closing = true;
    report(
        failure instanceof DecoderException
            ? Objects.requireNonNullElse(failure.getCause(), failure)
            : failure);
    socket.abort();
  }

  private static void report(Throwable failure) {
    if (failure instanceof IOException
        || failure instanceof UncheckedIOException
        || failure instanceof ReadTimeoutException) {
      LOG.debug("A connection ended: {}", failure.toString());
    } else {
      UnexpectedExceptions.check("http-connection", failure);
      SERVER_FAULT.warn("Cannot read a request. If this repeats, restart the router: " + failure);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    closed = true;
    if (body == null) {
      release();
    } else {
      body.fail(new ClosedChannelException());
    }
  }

  private void release() {
    port.connections().closed(client);
    port.onEnded().accept(this);
  }

  /** Interrupts the handler, if one is running. Any thread may call this. */
  void interrupt() {
    var thread = handlerThread;
    if (thread != null) {
      thread.interrupt();
    }
  }

  /** See {@link RequestBody#read}. The handler's thread calls this. */
  int readBody(byte @Nullable [] bytes, int offset, int length) throws IOException {
    output.flush();
    int count = Objects.requireNonNull(body).read(bytes, offset, length, beforeBodyWait);
    client.clientResponded();
    client.pace(Math.max(count, 0));
    return count;
  }

  private void beforeBodyWait() {
    client.awaitingClient();
    EventLoops.tryExecute(channel.eventLoop(), this::resume);
  }

  HttpResponse.Output output() {
    return output;
  }

  ClientConnection client() {
    return client;
  }

  BufferPool buffers() {
    return port.buffers();
  }

  InetAddress peer() {
    return peer;
  }

  boolean usesTls() {
    return port.tls() != null;
  }
}
