package dev.stator.runtime.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.net.HostResolver;
import dev.stator.runtime.security.Security;
import dev.stator.testing.Await;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.TestPorts;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A channel to a name that first resolves to an old address. */
class MovedPeerTest {
  private static final String OLD_IP = "127.0.0.2";
  private static final String NEW_IP = "127.0.0.3";
  private static final MethodDescriptor<String, String> IDENTIFY =
      MethodDescriptor.newBuilder(new Text(), new Text())
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("test/Identify")
          .build();

  private final Closing closing = new Closing();
  private final int port;
  private final GrpcChannels channels;
  private volatile String published = OLD_IP;

  MovedPeerTest() throws IOException {
    port = TestPorts.reserve();
    var resolver = new HostResolver(_ -> List.of(InetAddress.ofLiteral(published)));
    channels = closing.add(new GrpcChannels(Security.NONE, (_, _) -> {}, resolver));
    channels.setClusterId(() -> "ours");
    serve(NEW_IP, "node1", "ours");
  }

  @BeforeAll
  static void requireAddresses() {
    Prerequisites.loopbackAddresses(OLD_IP, NEW_IP);
  }

  @AfterEach
  void close() {
    closing.close();
  }

  @Test
  void anotherNodeAtTheOldAddressServesNoCall() throws IOException {
    serve(OLD_IP, "node2", "ours");
    assertEquals("another process answers at node1:" + port, identify());
    publishAndAwaitNewAddress();
  }

  @Test
  void aNodeOfAnotherClusterWithTheSameNameServesNoCall() throws IOException {
    serve(OLD_IP, "node1", "theirs");
    assertEquals("this process does not belong to cluster ours", identify());
    publishAndAwaitNewAddress();
  }

  @Test
  void aSilentConnectionIsReplaced() throws IOException {
    var silent = closing.add(new ServerSocket(port, 1, InetAddress.ofLiteral(OLD_IP)));
    channels.to("node1:" + port).getState(/* requestConnection= */ true);
    closing.add(silent.accept());
    publishAndAwaitNewAddress();
  }

  private void publishAndAwaitNewAddress() {
    published = NEW_IP;
    Await.until("the new address answers", () -> identify().equals(NEW_IP));
  }

  private void serve(String ip, String name, String cluster) throws IOException {
    BindableService service =
        () ->
            ServerServiceDefinition.builder("test")
                .addMethod(
                    IDENTIFY,
                    ServerCalls.asyncUnaryCall((_, replies) -> {
                      replies.onNext(ip);
                      replies.onCompleted();
                    }))
                .build();
    var target = new CallTarget((name + ":" + port)::equals, () -> cluster);
    closing.add(GrpcServer.start(ip, port, target.check(service)));
  }

  /** Returns the IP address of the server, or the description of the failure. */
  private String identify() {
    var options =
        CallOptions.DEFAULT.withDeadlineAfter(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    try {
      return ClientCalls.blockingUnaryCall(channels.to("node1:" + port), IDENTIFY, options, "");
    } catch (StatusRuntimeException e) {
      return String.valueOf(e.getStatus().getDescription());
    }
  }
}
