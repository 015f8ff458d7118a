package dev.stator.router.request.operation.export;

import dev.stator.expression.Expressions;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.export.ExportSpec;
import dev.stator.model.settings.ExportSettings;
import dev.stator.model.settings.Quantity;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.pitr.ArchiveSource;
import dev.stator.router.request.table.TableArn;
import dev.stator.router.request.validation.Members;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the members of ExportTableToPointInTime, with the checks that need no table. */
final class ExportRequest {
  private static final Duration PERIOD_MAX = Duration.ofHours(24);
  private static final int TOKEN_CHARS_MAX = 1024;
  private static final String INCREMENTAL = "IncrementalExportSpecification";

  private final Members members;
  private final @Nullable Members incremental;
  private final @Nullable FilterSpecification filter;

  ExportRequest(Members members, Expressions expressions) {
    this.members = members;
    this.incremental = members.members(INCREMENTAL);
    require(
        "INCREMENTAL_EXPORT".equals(members.text("ExportType")) == (incremental != null),
        INCREMENTAL + " must be provided if, and only if, ExportType is INCREMENTAL_EXPORT");
    require(
        incremental == null || !members.has("ExportTime"),
        "ExportTime cannot be provided when ExportType is INCREMENTAL_EXPORT. Use ExportToTime");
    require(
        incremental == null || incremental.has("ExportFromTime"),
        "ExportFromTime must be provided when ExportType is INCREMENTAL_EXPORT");
    require(
        !members.has("S3SseKmsKeyId") || text("S3SseAlgorithm").equals("KMS"),
        "S3SseKmsKeyId can only be provided when S3SseAlgorithm is KMS");
    require(
        token().length() <= TOKEN_CHARS_MAX,
        "ClientToken has at most " + TOKEN_CHARS_MAX + " characters");
    require(
        text("S3BucketOwner").matches("|[0-9]{12}"),
        "S3BucketOwner must be an account ID of 12 digits");
    require(
        text("S3SseKmsKeyId").matches("[!-~]*"),
        "S3SseKmsKeyId must be the ID, alias or ARN of a key");
    this.filter = FilterSpecification.read(members.members("FilterSpecification"), expressions);
  }

  @Nullable FilterSpecification filter() {
    return filter;
  }

  /** Parses a TableArn member. Unlike most operations, exports do not accept a table's name. */
  static TableArn tableArn(Call call) {
    return source(call).table();
  }

  /** Like {@link #tableArn}, with the cluster that the ARN can name. */
  static ArchiveSource source(Call call) {
    String arn = call.members().requiredText("TableArn");
    if (!arn.startsWith("arn:")) {
      throw RequestException.validation(
          "One or more parameter values were invalid: tableArn is not a valid ARN");
    }
    return ArchiveSource.parse(arn, plain -> TableArn.of(call.principal(), plain));
  }

  /** Returns an empty string if the request has no token. */
  String token() {
    return text("ClientToken");
  }

  /** Returns the end time that the request gives, or null for the present. */
  @Nullable Long millis() {
    var holder = incremental == null ? members : incremental;
    String name = incremental == null ? "ExportTime" : "ExportToTime";
    return holder.has(name) ? holder.millis(name) : null;
  }

  /** Returns the start of an incremental export, or null for a full one. */
  @Nullable Long fromMillis() {
    return incremental == null ? null : incremental.millis("ExportFromTime");
  }

  ExportSpec spec(String tableUuid, long defaultMillis) {
    var period =
        incremental == null
            ? null
            : new ExportSpec.Period(
                incremental.millis("ExportFromTime"),
                ExportSpec.View.valueOf(
                    Objects.requireNonNullElse(
                        incremental.text("ExportViewType"), "NEW_AND_OLD_IMAGES")));
    return new ExportSpec(
        tableUuid,
        Objects.requireNonNullElse(millis(), defaultMillis),
        period,
        ExportSpec.Format.valueOf(
            Objects.requireNonNullElse(members.text("ExportFormat"), "DYNAMODB_JSON")),
        new ExportSpec.Destination(
            text("S3Bucket"),
            text("S3BucketOwner"),
            text("S3Prefix"),
            text("S3SseAlgorithm"),
            text("S3SseKmsKeyId")));
  }

  static void checkPeriod(ExportSpec spec, Duration min) {
    if (spec.period() == null) {
      return;
    }
    var period = Duration.ofMillis(spec.millis()).minusMillis(spec.fromMillis());
    if (period.compareTo(min) < 0 || period.compareTo(PERIOD_MAX) > 0) {
      throw new RequestException(
          ErrorCode.INVALID_EXPORT_TIME,
          "ExportToTime must be at least %s and at most 24h after ExportFromTime. The minimum is the cluster setting %s."
              .formatted(
                  Quantity.formatMillis(min.toMillis()),
                  ExportSettings.INCREMENTAL_PERIOD_MIN.name()));
    }
  }

  private String text(String name) {
    return Objects.requireNonNullElse(members.text(name), "");
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw RequestException.validation("Invalid Request: " + problem + ".");
    }
  }
}
