package dev.stator.router.request.operation.kinesis;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.router.delivery.kinesis.KinesisDestination;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.table.Tables;
import dev.stator.router.support.property.PropertyStore;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The table and stream that a request names.
 *
 * @param current null if the table never had a destination
 */
record DestinationRequest(
    TableRecord table, String streamArn, @Nullable KinesisDestination current) {
  private static final Pattern STREAM_ARN =
      Pattern.compile("arn:aws[a-z-]*:kinesis:[a-z0-9-]+:\\d{12}:stream/[A-Za-z0-9_.-]{1,128}");

  static DestinationRequest read(Call call, ClusterImage image) {
    var streamArn = streamArn(call);
    var table = call.tables().shown(table(call, image));
    if (table.status() == TableRecord.Status.CREATING
        || table.status() == TableRecord.Status.DELETING) {
      throw new RequestException(
          ErrorCode.RESOURCE_IN_USE,
          "Attempt to change a resource which is still in use: Table is being %s: %s"
              .formatted(
                  table.status() == TableRecord.Status.CREATING ? "created" : "deleted",
                  table.name()));
    }
    return new DestinationRequest(table, streamArn, KinesisDestination.of(image, table));
  }

  static TableRecord table(Call call, ClusterImage image) {
    var arn = call.tableArn();
    var table = image.table(arn.account(), arn.region(), arn.name());
    if (table == null) {
      throw Tables.absent(arn);
    }
    call.reauthorize(table, "");
    return table;
  }

  static String streamArn(Call call) {
    var arn = call.members().requiredText("StreamArn");
    if (!STREAM_ARN.matcher(arn).matches()) {
      throw RequestException.validation(
          "Invalid StreamArn. It must have the form arn:aws:kinesis:REGION:ACCOUNT:stream/NAME.");
    }
    return arn;
  }

  /** Returns the precision in one of the request's configuration members, if it has one. */
  static Optional<KinesisDestination.Precision> precision(Call call, String configuration) {
    return Optional.ofNullable(call.members().members(configuration))
        .map(members -> members.text("ApproximateCreationDateTimePrecision"))
        .map(KinesisDestination.Precision::valueOf);
  }

  /** Returns the destination, which must be ACTIVE and have the request's stream. */
  KinesisDestination requireActive(String operation) {
    if (current == null
        || current.status() != KinesisDestination.Status.ACTIVE
        || !current.streamArn().equals(streamArn)) {
      throw invalidState(
          "KinesisStreamingDestination must be ACTIVE to perform " + operation + " operation.");
    }
    return current;
  }

  static RequestException invalidState(String rule) {
    return RequestException.validation(
        "Table is not in a valid state to enable Kinesis Streaming Destination: " + rule);
  }

  /** Returns the edit that stores a new state, and replies with it. */
  PropertyStore.Edit<Reply> store(KinesisDestination next, String status, String configuration) {
    var out = new JsonOutput().beginObject();
    out.name("TableName").text(table.name());
    out.name("StreamArn").text(streamArn);
    out.name("DestinationStatus").text(status);
    out.name(configuration).beginObject();
    out.name("ApproximateCreationDateTimePrecision").text(next.precision().name()).endObject();
    return new PropertyStore.Edit<>(
        List.of(next.replacing(current, table)), Reply.ok(out.endObject()));
  }
}
