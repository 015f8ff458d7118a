package dev.stator.proto.fault;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.stator.model.fault.ActiveFault;
import dev.stator.model.fault.ApiFault;
import dev.stator.model.fault.FaultKind;
import dev.stator.proto.json.JsonText;
import dev.stator.proto.json.JsonTree;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Converts API faults to and from JSON. */
public final class ApiFaultCodec {
  private ApiFaultCodec() {}

  /** Returns the body of a PutFault request. */
  public static String encode(ApiFault fault) {
    return JsonText.object(out -> write(out, fault));
  }

  /** Returns the body of a response, which is also the stored form. */
  public static String encode(List<ActiveFault> faults) {
    return JsonText.compact(out -> write(out, faults));
  }

  public static void write(JsonGenerator out, List<ActiveFault> faults) throws IOException {
    out.writeStartObject();
    out.writeArrayFieldStart("Faults");
    for (var active : faults) {
      out.writeStartObject();
      out.writeStringField("Id", active.fault().id());
      write(out, active.fault());
      out.writeNumberField("ExpiresAtMillis", active.expiresAtMillis());
      if (!active.account().isEmpty()) {
        out.writeStringField("Account", active.account());
      }
      if (active.fault().count() > 0) {
        out.writeNumberField("Remaining", active.remaining());
      }
      out.writeEndObject();
    }
    out.writeEndArray();
    out.writeEndObject();
  }

  /** Skips the faults that only a later release understands. */
  public static List<ActiveFault> decode(String json) {
    var faults = new ArrayList<ActiveFault>();
    for (var tree : JsonTree.read(json).objects("Faults")) {
      try {
        faults.add(
            new ActiveFault(
                read(tree),
                tree.number("ExpiresAtMillis"),
                tree.text("Account", ""),
                tree.number("Remaining")));
      } catch (IllegalArgumentException _) {
        // An unknown kind or operation, or a value beyond this release's limits.
      }
    }
    return List.copyOf(faults);
  }

  private static void write(JsonGenerator out, ApiFault fault) throws IOException {
    out.writeStringField("Kind", fault.kind().id());
    out.writeStringField("TableName", fault.table());
    out.writeArrayFieldStart("Operations");
    for (String operation : fault.operations()) {
      out.writeString(operation);
    }
    out.writeEndArray();
    out.writeNumberField("Probability", fault.probability());
    out.writeNumberField("Seed", fault.seed());
    out.writeNumberField("DelayMillis", fault.delay().toMillis());
    out.writeNumberField("DurationMillis", fault.duration().toMillis());
    if (!fault.accessKeyId().isEmpty()) {
      out.writeStringField("AccessKeyId", fault.accessKeyId());
    }
    if (fault.count() > 0) {
      out.writeNumberField("Count", fault.count());
    }
  }

  private static ApiFault read(JsonTree tree) {
    return new ApiFault(
        FaultKind.of(tree.text("Kind", "")),
        tree.text("TableName", ""),
        tree.texts("Operations"),
        tree.decimal("Probability"),
        tree.number("Seed"),
        Duration.ofMillis(tree.number("DelayMillis")),
        Duration.ofMillis(tree.number("DurationMillis")),
        tree.text("AccessKeyId", ""),
        tree.number("Count"));
  }
}
