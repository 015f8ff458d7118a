package dev.stator.chaos.fuzz.growth;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.stator.proto.wire.AddTriggerRequest;
import dev.stator.runtime.grpc.RpcRules;
import dev.stator.runtime.security.ProcessRole;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Grows the strings and bytes of the calls that an administrator may send to the control plane. The
 * other calls get users' text only from a router, and so are reached through its ports.
 */
final class RpcRequests {
  /** These would change the cluster's members or keys, or name files and other servers. */
  private static final Set<String> OMITTED_CALLS =
      Set.of(
          "FinalizeUpgrade",
          "PutCustomerKey",
          "ReinstateCluster",
          "RemoveMember",
          "RemoveNode",
          "RotateKey",
          "StartRecovery");

  /** A trigger with these would run a command or write files. */
  private static final Set<String> OMITTED_FIELDS = Set.of("command", "folder", "dead_letters");

  private RpcRequests() {}

  static List<GrowingRequest> all() {
    var all = new ArrayList<GrowingRequest>();
    RpcRules.all()
        .forEach((name, rule) -> {
          if (rule.server() == ProcessRole.CONTROL_PLANE
              && rule.callers().contains(ProcessRole.ADMIN)) {
            var method = method(name);
            if (method.getType() == MethodDescriptor.MethodType.UNARY
                && !OMITTED_CALLS.contains(method.getBareMethodName())) {
              addFields(all, method, prototype(method), List.of());
            }
          }
        });
    return all;
  }

  @SuppressWarnings("unchecked") // Every method takes and returns a protobuf message.
  private static MethodDescriptor<Message, Message> method(String fullName) {
    var service = fullName.substring(fullName.lastIndexOf('.') + 1, fullName.indexOf('/'));
    try {
      var stub = Class.forName(AddTriggerRequest.class.getPackageName() + "." + service + "Grpc");
      var descriptor = (ServiceDescriptor) stub.getMethod("getServiceDescriptor").invoke(null);
      return (MethodDescriptor<Message, Message>)
          descriptor.getMethods().stream()
              .filter(method -> method.getFullMethodName().equals(fullName))
              .findFirst()
              .orElseThrow();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("No generated class for " + fullName, e);
    }
  }

  private static Message prototype(MethodDescriptor<Message, Message> method) {
    var marshaller = (MethodDescriptor.PrototypeMarshaller<Message>) method.getRequestMarshaller();
    return Objects.requireNonNull(marshaller.getMessagePrototype());
  }

  private static void addFields(
      List<GrowingRequest> all,
      MethodDescriptor<Message, Message> method,
      Message message,
      List<FieldDescriptor> parents) {
    for (var field : message.getDescriptorForType().getFields()) {
      var path = Stream.concat(parents.stream(), Stream.of(field)).toList();
      if (OMITTED_FIELDS.contains(field.getName()) || parents.contains(field)) {
        continue;
      }
      if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        var child = message.toBuilder().newBuilderForField(field).getDefaultInstanceForType();
        addFields(all, method, child, path);
      } else if (field.getJavaType() == FieldDescriptor.JavaType.STRING
          || field.getJavaType() == FieldDescriptor.JavaType.BYTE_STRING) {
        growths(path).forEach(growth -> all.add(request(method, path, growth)));
      }
    }
  }

  /** Each line of a text is one element of the first repeated field in the path. */
  private static List<Growth> growths(List<FieldDescriptor> path) {
    var name = path.getLast().getName();
    var growths = new ArrayList<>(JsonGrowths.texts(sample(name)));
    growths.addAll(LanguageGrowths.of(name));
    if (path.stream().anyMatch(FieldDescriptor::isRepeated)) {
      growths.add(new Growth("elements", size -> size.join("\n", size::name)));
    }
    return growths;
  }

  private static GrowingRequest request(
      MethodDescriptor<Message, Message> method, List<FieldDescriptor> path, Growth growth) {
    var names = path.stream().map(FieldDescriptor::getName).toList();
    return growth
        .prefixed(String.join(".", names) + ":")
        .in(
            "rpc:" + method.getBareMethodName(),
            text ->
                new Request.Rpc(
                    method, variables -> build(prototype(method), path, text, variables)));
  }

  private static Message build(
      Message prototype, List<FieldDescriptor> path, String text, UnaryOperator<String> variables) {
    var builder = prototype.toBuilder();
    for (var field : prototype.getDescriptorForType().getFields()) {
      var name = field.getName();
      if (name.equals("request_id")
          && field.getJavaType() == FieldDescriptor.JavaType.BYTE_STRING) {
        builder.setField(field, ByteString.copyFromUtf8("%016x".formatted(text.hashCode())));
      } else if (name.equals("batch_size")) {
        builder.setField(field, 1);
      } else if (name.equals("timeout_millis")
          && field.getJavaType() == FieldDescriptor.JavaType.LONG) {
        builder.setField(field, 1_000L);
      } else if (name.equals("record_age_max_seconds")) {
        builder.setField(field, -1);
      } else if (!sample(name).isEmpty()
          && !field.isRepeated()
          && field.getJavaType() == FieldDescriptor.JavaType.STRING) {
        builder.setField(field, variables.apply(sample(name)));
      }
    }
    var field = path.getFirst();
    for (var part : field.isRepeated() ? text.split("\n") : new String[] {text}) {
      Object value =
          switch (field.getJavaType()) {
            case STRING -> variables.apply(part);
            case BYTE_STRING -> ByteString.copyFromUtf8(part);
            default ->
                build(
                    builder.newBuilderForField(field).getDefaultInstanceForType(),
                    path.subList(1, path.size()),
                    part,
                    variables);
          };
      var _ =
          field.isRepeated()
              ? builder.addRepeatedField(field, value)
              : builder.setField(field, value);
    }
    return builder.build();
  }

  private static String sample(String field) {
    return switch (field) {
      case "account" -> "000000000000";
      case "region" -> "us-east-1";
      case "table" -> "Stored";
      case "http" -> Request.Variable.URL.marker();
      default -> "";
    };
  }
}
