package dev.stator.deploy.local;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.item.StorageReplyCodec;
import dev.stator.proto.wire.CallBatch;
import dev.stator.proto.wire.Command;
import dev.stator.proto.wire.OrderReply;
import dev.stator.proto.wire.ProposeCommandRequest;
import dev.stator.proto.wire.ReplyBatch;
import dev.stator.proto.wire.StorageCallMessage;
import dev.stator.proto.wire.StorageReplyMessage;
import dev.stator.testing.Await;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.InternalConfigurator;
import io.grpc.InternalConfiguratorRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Makes the gRPC servers that start while it is open lose replies: the service runs, and the caller
 * gets UNAVAILABLE. A server loses the first reply of each kind, such as "working" and "done", for
 * each mutating method, command, partition and request ID.
 */
final class ReplyLoss implements ServerInterceptor, AutoCloseable {
  private static final AtomicReference<ReplyLoss> CURRENT = new AtomicReference<>();
  private static final Set<String> IDENTIFYING_FIELDS =
      Set.of("request_id", "partition_id", "job_id", "router_id", "type");

  static {
    // gRPC accepts one configurator list in each JVM.
    InternalConfiguratorRegistry.setConfigurators(
        List.of(
            new InternalConfigurator() {
              @Override
              public void configureServerBuilder(ServerBuilder<?> server) {
                var loss = CURRENT.get();
                if (loss != null) {
                  server.intercept(loss);
                }
              }
            }));
  }

  /** A call whose reply was lost. */
  record Lost<Q, R>(MethodDescriptor<Q, R> method, Q request, R reply) {
    /** Sends a unary request again, as a late retry. */
    R resend(Channel channel) {
      return ClientCalls.blockingUnaryCall(
          channel, method, CallOptions.DEFAULT.withDeadlineAfter(Await.TIMEOUT), request);
    }
  }

  private final Set<List<Object>> seen = ConcurrentHashMap.newKeySet();
  private final Set<String> names = ConcurrentHashMap.newKeySet();
  private final Queue<Lost<?, ?>> lost = new ConcurrentLinkedQueue<>();
  private final Map<String, Callable<Boolean>> delays = new ConcurrentHashMap<>();
  private final Queue<RecordedCall> recorded = new ConcurrentLinkedQueue<>();
  private volatile boolean stopped;

  ReplyLoss() {
    CURRENT.set(this);
  }

  /** Returns the methods and commands that have lost a reply. */
  Set<String> names() {
    return Set.copyOf(names);
  }

  /** Returns the calls of a method that have lost a reply. There must be one. */
  List<Lost<?, ?>> calls(String method) {
    var calls =
        lost.stream().filter(call -> InternalCalls.nameOf(call.method).equals(method)).toList();
    assertFalse(calls.isEmpty(), method);
    return calls;
  }

  /** Loses no further replies, and returns the calls that have lost one and the accepted writes. */
  List<RecordedCall> stop() {
    stopped = true;
    return List.copyOf(recorded);
  }

  /** Delays the failure of a method's calls, and so their retries, until the condition holds. */
  void delayUntil(String method, Callable<Boolean> condition) {
    delays.put(method, condition);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String method = InternalCalls.nameOf(call.getMethodDescriptor());
    if (InternalCalls.READ_ONLY.contains(method)) {
      return next.startCall(call, headers);
    }
    var lossy = new LossyCall<>(call, method, headers.keys().contains("stator-generation"));
    return new SimpleForwardingServerCallListener<>(next.startCall(lossy, headers)) {
      @Override
      public void onMessage(Q request) {
        lossy.received(request);
        super.onMessage(request);
      }
    };
  }

  private final class LossyCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final String method;
    private final boolean fromControlPlane;
    private final long startNanos = System.nanoTime();
    private final Map<Long, StorageCallMessage> writes = new ConcurrentHashMap<>();
    private volatile Q request;
    private volatile boolean failed;

    LossyCall(ServerCall<Q, R> call, String method, boolean fromControlPlane) {
      super(call);
      this.fromControlPlane = fromControlPlane;
      this.method = method;
    }

    void received(Q message) {
      request = message;
      if (message instanceof CallBatch batch) {
        batch.getCallsList().stream()
            .filter(StorageCallMessage::hasWrite)
            .forEach(write -> writes.put(write.getCall(), write));
      }
    }

    @Override
    public void sendMessage(R reply) {
      if (!stopped && reply instanceof Message message && hasFirstReply(message) && !failed) {
        failed = true;
        lost.add(new Lost<>(getMethodDescriptor(), request, reply));
        names.add(method);
        if (delays.containsKey(method)) {
          Await.until("the end of the delay of " + method, delays.get(method));
        }
        super.close(Status.UNAVAILABLE.withDescription("the reply was lost"), new Metadata());
      } else if (!failed) {
        super.sendMessage(reply);
      }
    }

    private boolean hasFirstReply(Message reply) {
      if (reply instanceof ReplyBatch batch) {
        boolean first = false;
        for (var each : batch.getRepliesList()) {
          var write = writes.remove(each.getCall());
          if (write != null) {
            first |= isFirst(write, write.getWrite(), each);
            recordWrite(write, each);
          }
        }
        return first;
      }
      var command =
          request instanceof ProposeCommandRequest proposal
              ? proposal.getCommand()
              : ByteString.EMPTY;
      return isFirst((Message) request, command, reply);
    }

    private boolean isFirst(Message call, ByteString commandBytes, Message reply) {
      var key = new ArrayList<Object>(List.of(method, identity(call)));
      if (!hasRequestId(call)) {
        key.add(getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR));
        key.add(kind(reply));
      }
      if (!commandBytes.isEmpty()) {
        var command = assertDoesNotThrow(() -> Command.parseFrom(commandBytes));
        names.add(InternalCalls.nameOf(command));
        key.add(InternalCalls.nameOf(command));
        key.add(identity(command));
      }
      boolean first = seen.add(key);
      if (first && !(call instanceof StorageCallMessage)) {
        record(call);
      }
      return first;
    }

    /** A rejected write leaves no deduplication record, so a copy of it would be a new write. */
    private void recordWrite(StorageCallMessage write, StorageReplyMessage reply) {
      if (StorageReplyCodec.fromMessage(reply) instanceof StorageReply.Written(var outcome)
          && !(outcome instanceof Outcome.Rejected || outcome instanceof Outcome.ConditionFailed)) {
        record(CallBatch.newBuilder().addCalls(write).build());
      }
    }

    private void record(Message call) {
      var server = (InetSocketAddress) getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR);
      recorded.add(
          new RecordedCall(
              getMethodDescriptor(), call, server.getPort(), fromControlPlane, startNanos));
    }

    @Override
    public void close(Status status, Metadata trailers) {
      if (!failed) {
        super.close(status, trailers);
      }
    }
  }

  private static boolean hasRequestId(Message call) {
    return call.getAllFields().keySet().stream()
        .anyMatch(field -> field.getName().equals("request_id"));
  }

  private static List<Object> identity(Message call) {
    return call.getAllFields().entrySet().stream()
        .filter(field -> IDENTIFYING_FIELDS.contains(field.getKey().getName()))
        .map(Map.Entry::getValue)
        .toList();
  }

  /** Describes which fields a reply has, without their values. */
  private static List<String> kind(Message reply) {
    return reply.getAllFields().entrySet().stream()
        .map(field ->
            field.getKey().getName()
                + (field.getValue() instanceof OrderReply order ? kind(order) : ""))
        .toList();
  }

  @Override
  public void close() {
    CURRENT.set(null);
  }
}
