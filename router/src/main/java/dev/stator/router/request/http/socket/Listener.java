package dev.stator.router.request.http.socket;

import dev.stator.runtime.net.Acceptor;
import dev.stator.runtime.net.Hosts;
import dev.stator.runtime.net.ListenException;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * Netty's server on one port. One event loop accepts connections through an {@link AcceptQueue},
 * and the others read and write them. Thread-safe.
 */
public final class Listener implements AutoCloseable {
  private static final int BACKLOG = 4096;
  private static final int READ_BYTES = 8 << 10;
  private static final int READS_PER_TURN = 16;
  private static final int SHUTDOWN_SECONDS_MAX = 5;

  /** A large response is written in chunks, each when the previous one has left. */
  private static final WriteBufferWaterMark WRITE_BUFFER =
      new WriteBufferWaterMark(2 << 10, 4 << 10);

  /** The event loops also encrypt responses. */
  private final int workerCount = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 32);

  private final EventLoopGroup acceptLoop = eventLoops(1, "http-listener", /* daemon= */ false);
  private final EventLoopGroup workers = eventLoops(workerCount, "http-io", /* daemon= */ true);
  private final ChannelGroup connections = new DefaultChannelGroup(workers.next());
  private final IntSupplier socketsMax;
  private final Channel channel;
  private final int port;
  private final Acceptor acceptor;

  /**
   * Starts to listen.
   *
   * @param socketsMax how many sockets may be open; further clients wait in the backlog
   * @param initializer sets up the pipeline of a new connection, on its event loop
   */
  public Listener(
      String host,
      int port,
      IntSupplier socketsMax,
      AcceptQueue.Observer observer,
      Consumer<SocketChannel> initializer)
      throws IOException {
    this.socketsMax = socketsMax;
    this.channel = bind(host, port, initializer);
    this.port = ((InetSocketAddress) channel.localAddress()).getPort();
    this.acceptor = new Acceptor(this.port, acceptLoop::isShuttingDown);
    var server = new Server();
    channel
        .pipeline()
        .addFirst(new AcceptQueue(server, acceptor, System::nanoTime, observer), server);
    channel.config().setAutoRead(true);
  }

  private static EventLoopGroup eventLoops(int count, String name, boolean daemon) {
    return new MultiThreadIoEventLoopGroup(
        count, new DefaultThreadFactory(name, daemon), NioIoHandler.newFactory());
  }

  private Channel bind(String host, int port, Consumer<SocketChannel> initializer)
      throws ListenException {
    Throwable failure;
    try {
      var bound = bootstrap(initializer).bind(InetAddress.getByName(host), port);
      if (bound.awaitUninterruptibly().isSuccess()) {
        return bound.channel();
      }
      failure = bound.cause();
    } catch (UnknownHostException e) {
      failure = e;
    }
    shutDown(acceptLoop);
    shutDown(workers);
    throw new ListenException(Hosts.authority(host, port), failure.getMessage(), failure);
  }

  private ServerBootstrap bootstrap(Consumer<SocketChannel> initializer) {
    return new ServerBootstrap()
        .group(acceptLoop, workers)
        .channel(NioServerSocketChannel.class)
        .option(ChannelOption.SO_BACKLOG, BACKLOG)
        .option(ChannelOption.AUTO_READ, false)
        // The limit on sockets is checked after each connection.
        .option(
            ChannelOption.RECVBUF_ALLOCATOR,
            new ServerChannelRecvByteBufAllocator().maxMessagesPerRead(1))
        .childOption(ChannelOption.TCP_NODELAY, true)
        .childOption(ChannelOption.SO_KEEPALIVE, true)
        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
        .childOption(ChannelOption.ALLOCATOR, new HeapAllocator(workerCount))
        .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WRITE_BUFFER)
        .childOption(
            ChannelOption.RECVBUF_ALLOCATOR,
            new FixedRecvByteBufAllocator(READ_BYTES).maxMessagesPerRead(READS_PER_TURN))
        .childHandler(
            new ChannelInitializer<SocketChannel>() {
              @Override
              protected void initChannel(SocketChannel connection) {
                initializer.accept(connection);
              }
            });
  }

  public int port() {
    return port;
  }

  public boolean isAccepting() {
    for (var worker : workers) {
      if (worker.isShuttingDown()) {
        return false;
      }
    }
    return channel.isActive() && !acceptLoop.isShuttingDown();
  }

  /** See {@link Acceptor#failingFor}. */
  public Duration failingFor() {
    return acceptor.failingFor();
  }

  public boolean hasConnections() {
    return !connections.isEmpty();
  }

  /** Closes the port. Connections that are being served continue. */
  public void stopAccepting() {
    shutDown(acceptLoop);
  }

  /** Closes the port and all connections. */
  @Override
  public void close() {
    stopAccepting();
    shutDown(workers);
  }

  /** An event loop closes its channels when it shuts down. */
  private static void shutDown(EventLoopGroup loops) {
    loops
        .shutdownGracefully(0, SHUTDOWN_SECONDS_MAX, TimeUnit.SECONDS)
        .awaitUninterruptibly(SHUTDOWN_SECONDS_MAX, TimeUnit.SECONDS);
  }

  /** Follows the queue in the pipeline, and counts the connections that it passes on. */
  private final class Server extends ChannelInboundHandlerAdapter implements AcceptQueue.Server {
    @Override
    public void channelRead(ChannelHandlerContext context, Object connection) {
      connections.add((Channel) connection);
      context.fireChannelRead(connection);
    }

    @Override
    public int room() {
      return socketsMax.getAsInt() - connections.size();
    }

    /** The task takes the same path as a request: through a worker, to a virtual thread. */
    @Override
    public void afterStarted(Runnable task) {
      EventLoops.tryExecute(workers, () -> Thread.startVirtualThread(task));
    }

    /** Netty can close only a channel that has an event loop. */
    @Override
    public void drop(Channel connection) {
      var _ = workers.register(connection).addListener(ChannelFutureListener.CLOSE);
    }
  }
}
