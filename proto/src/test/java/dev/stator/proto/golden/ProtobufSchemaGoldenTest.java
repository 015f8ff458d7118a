package dev.stator.proto.golden;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import dev.stator.proto.wire.BalancerStatusReply;
import dev.stator.proto.wire.CallBatch;
import dev.stator.proto.wire.CompareMembersRequest;
import dev.stator.proto.wire.DataTaskRequest;
import dev.stator.proto.wire.DaxRouterMessage;
import dev.stator.proto.wire.DescribeMemberRequest;
import dev.stator.proto.wire.DiagnoseRequest;
import dev.stator.proto.wire.GlobalTableRecordMessage;
import dev.stator.proto.wire.HistoryPageMessage;
import dev.stator.proto.wire.KeyStatusReply;
import dev.stator.proto.wire.LinkApplyRequest;
import dev.stator.proto.wire.MetadataCommandMessage;
import dev.stator.proto.wire.OrderReply;
import dev.stator.proto.wire.PlanRecoveryRequest;
import dev.stator.proto.wire.ReadCounterRequest;
import dev.stator.proto.wire.ReadFeedRequest;
import dev.stator.proto.wire.ReportUsageRequest;
import dev.stator.proto.wire.SummarizeRangeRequest;
import dev.stator.proto.wire.SurveyNodeReply;
import dev.stator.proto.wire.TailProbeMessage;
import dev.stator.proto.wire.TunnelChunk;
import dev.stator.testing.Checkout;
import dev.stator.testing.GoldenBytes;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Pins the number and type of every protobuf field, and every RPC method. Together these fix the
 * bytes of all internal messages, including those that have no golden entry.
 */
class ProtobufSchemaGoldenTest {
  private final Set<String> declarations = new TreeSet<>();
  private final Set<String> addedFiles = new TreeSet<>();

  @Test
  void declarationsAreOnlyAdded() throws IOException {
    // These files import the others.
    add(CallBatch.getDescriptor().getFile());
    add(MetadataCommandMessage.getDescriptor().getFile());
    add(ReadFeedRequest.getDescriptor().getFile());
    add(SummarizeRangeRequest.getDescriptor().getFile());
    add(OrderReply.getDescriptor().getFile());
    add(DaxRouterMessage.getDescriptor().getFile());
    add(ReportUsageRequest.getDescriptor().getFile());
    add(LinkApplyRequest.getDescriptor().getFile());
    add(HistoryPageMessage.getDescriptor().getFile());
    add(KeyStatusReply.getDescriptor().getFile());
    add(BalancerStatusReply.getDescriptor().getFile());
    add(SurveyNodeReply.getDescriptor().getFile());
    add(DiagnoseRequest.getDescriptor().getFile());
    add(GlobalTableRecordMessage.getDescriptor().getFile());
    add(TailProbeMessage.getDescriptor().getFile());
    add(DescribeMemberRequest.getDescriptor().getFile());
    add(CompareMembersRequest.getDescriptor().getFile());
    add(PlanRecoveryRequest.getDescriptor().getFile());
    add(DataTaskRequest.getDescriptor().getFile());
    add(TunnelChunk.getDescriptor().getFile());
    add(ReadCounterRequest.getDescriptor().getFile());
    assertEquals(List.of(), difference(sourceFiles(), addedFiles), "Add these files above");
    var file = GoldenBytes.path("protobuf-schema");
    var recorded = new TreeSet<>(Files.exists(file) ? Files.readAllLines(file) : List.of());
    assertEquals(List.of(), difference(recorded, declarations), "Changed or removed");
    if (GoldenBytes.RECORDS) {
      Files.createDirectories(file.resolveSibling(""));
      Files.write(file, declarations);
    } else {
      assertEquals(
          List.of(), difference(declarations, recorded), "Record these with -Dgolden.record=true");
    }
  }

  private static Set<String> sourceFiles() throws IOException {
    try (var files = Files.list(Checkout.ROOT.resolve("proto/src/main/proto/stator"))) {
      return files.map(file -> "stator/" + file.getFileName()).collect(Collectors.toSet());
    }
  }

  private static List<String> difference(Set<String> all, Set<String> excluded) {
    return all.stream().filter(line -> !excluded.contains(line)).toList();
  }

  private void add(FileDescriptor file) {
    addedFiles.add(file.getName());
    file.getDependencies().forEach(this::add);
    file.getMessageTypes().forEach(this::add);
    file.getEnumTypes().forEach(this::add);
    for (var service : file.getServices()) {
      for (var method : service.getMethods()) {
        declarations.add(
            "%s(%s%s) returns %s%s"
                .formatted(
                    method.getFullName(),
                    method.isClientStreaming() ? "stream " : "",
                    method.getInputType().getName(),
                    method.isServerStreaming() ? "stream " : "",
                    method.getOutputType().getName()));
      }
    }
  }

  private void add(Descriptor message) {
    message.getNestedTypes().forEach(this::add);
    message.getEnumTypes().forEach(this::add);
    for (var field : message.getFields()) {
      var oneof = field.getContainingOneof();
      declarations.add(
          "%s = %d: %s%s%s"
              .formatted(
                  field.getFullName(),
                  field.getNumber(),
                  field.isRepeated() ? "repeated " : "",
                  typeName(field),
                  oneof == null ? "" : " in " + oneof.getName()));
    }
  }

  private void add(EnumDescriptor type) {
    type.getValues()
        .forEach(value -> declarations.add(value.getFullName() + " = " + value.getNumber()));
  }

  private static String typeName(FieldDescriptor field) {
    return switch (field.getType()) {
      case MESSAGE -> field.getMessageType().getName();
      case ENUM -> field.getEnumType().getName();
      default -> field.getType().name().toLowerCase(Locale.ROOT);
    };
  }
}
