package dev.stator.router.delivery.region.transport;

import dev.stator.router.delivery.region.RegionChannels;
import dev.stator.runtime.lifecycle.EssentialTask;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a router of another region, with a thread that probes and replaces it.
 *
 * <p>gRPC alone needs over 10 seconds to detect a dead connection, and then backs off for up to two
 * minutes. Here, a failed probe replaces the gRPC channel, which also resets the backoff.
 */
final class PeerConnection implements AutoCloseable {
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RECONNECT_DELAY = Duration.ofMillis(500);
  private static final Duration SILENCE_MAX = Duration.ofSeconds(2);
  private static final int CONNECT_TIMEOUT_MILLIS = 2_000;

  private final InetSocketAddress target;
  private final SslContext tls;
  private final EventLoopGroup events;
  private final Thread thread;
  private volatile @Nullable ManagedChannel probed;
  private volatile AddressStatus status;
  private volatile long readNanos = System.nanoTime();

  /**
   * @param address the configured address, which resolved to {@code target}
   */
  PeerConnection(String address, InetSocketAddress target, SslContext tls, EventLoopGroup events) {
    this.target = target;
    this.tls = tls;
    this.events = events;
    this.status = AddressStatus.connecting(address);
    this.thread = Thread.ofVirtual().name("region-probe").unstarted(new EssentialTask(this::run));
  }

  void start() {
    thread.start();
  }

  AddressStatus status() {
    return status;
  }

  /** Returns the channel if it is connected and has passed a probe, or else null. */
  @Nullable ManagedChannel channel() {
    var channel = probed;
    return channel != null && channel.getState(false) == ConnectivityState.READY ? channel : null;
  }

  /** Whether a probe is overdue, so that new calls should prefer other connections. */
  boolean isSilent() {
    return System.nanoTime() - readNanos > SILENCE_MAX.toNanos();
  }

  private void run() {
    while (true) {
      var channel = open();
      try {
        probeUntilFailure(channel);
        Thread.sleep(RECONNECT_DELAY);
      } catch (InterruptedException e) {
        probed = null;
        channel.shutdownNow();
        return;
      }
    }
  }

  private void probeUntilFailure(ManagedChannel channel) throws InterruptedException {
    while (true) {
      long sentNanos = System.nanoTime();
      try {
        RegionProbe.call(channel, PROBE_TIMEOUT);
        if (probed == null) {
          probed = channel; // This probe included the handshake, so the next one is measured.
        } else {
          var roundTrip = Duration.ofNanos(System.nanoTime() - sentNanos);
          status = new AddressStatus(status.address(), roundTrip, null);
          Thread.sleep(PROBE_INTERVAL);
        }
      } catch (StatusRuntimeException e) {
        boolean timedOut = e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED;
        // On a saturated link, a probe can time out while other calls get their replies.
        if (!timedOut || probed == null || isSilent()) {
          probed = null;
          status = new AddressStatus(status.address(), null, describe(e, timedOut));
          // A router that is shutting down can still finish its calls.
          var _ = timedOut ? channel.shutdownNow() : channel.shutdown();
          return;
        }
      }
    }
  }

  private static String describe(StatusRuntimeException failure, boolean timedOut) {
    if (timedOut) {
      return "no response within " + PROBE_TIMEOUT.toSeconds() + " s";
    }
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof NotSslRecordException) {
        return "it is not a region port";
      }
    }
    String reason = RegionTls.reason(failure);
    if (reason.contains("Received fatal alert")) {
      return "it refused this region's certificate, so the pairing is incomplete";
    }
    return reason.lines().findFirst().orElse(reason);
  }

  private ManagedChannel open() {
    return NettyChannelBuilder.forAddress(target)
        .overrideAuthority("stator")
        .eventLoopGroup(events)
        .channelFactory(this::newSocket, InetSocketAddress.class)
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
        .sslContext(tls)
        .flowControlWindow(RegionTls.WINDOW_BYTES)
        .maxInboundMessageSize(RegionChannels.MESSAGE_BYTES_MAX)
        .keepAliveTime(10, TimeUnit.SECONDS)
        .disableRetry()
        .executor(Thread::startVirtualThread)
        .build();
  }

  private NioSocketChannel newSocket() {
    var socket = new NioSocketChannel();
    socket
        .pipeline()
        .addFirst(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext context, Object message) {
                readNanos = System.nanoTime();
                context.fireChannelRead(message);
              }
            });
    return socket;
  }

  /** Cancels the calls in flight. */
  @Override
  public void close() {
    var channel = probed;
    if (channel != null) {
      channel.shutdownNow();
    }
    thread.interrupt();
  }
}
