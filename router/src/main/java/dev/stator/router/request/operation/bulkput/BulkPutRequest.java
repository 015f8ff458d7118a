package dev.stator.router.request.operation.bulkput;

import dev.stator.model.bulkput.BulkPutSpec;
import dev.stator.model.error.RequestException;
import dev.stator.model.export.ExportSpec;
import dev.stator.model.load.LoadTarget;
import dev.stator.model.tableimport.ImportSource;
import dev.stator.router.request.json.MembersJson;
import dev.stator.router.request.validation.Members;
import dev.stator.router.security.access.BucketAccess;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The members of StartBulkPutItems, after the checks that need no table. */
record BulkPutRequest(
    Members members,
    ImportSource source,
    ExportSpec.Destination output,
    Set<BulkPutSpec.OutputType> reports) {
  private static final int TOKEN_CHARS_MAX = 1024;

  static BulkPutRequest read(Members members) {
    var input = Objects.requireNonNull(members.members(BulkOperations.INPUT));
    var output = Objects.requireNonNull(members.members(BulkOperations.OUTPUT));
    require(output.has("S3Bucket"), "OutputS3Configuration must have an S3Bucket");
    require(
        !output.has("S3SseKmsKeyId") || text(output, "S3SseAlgorithm").equals("KMS"),
        "S3SseKmsKeyId can only be provided when S3SseAlgorithm is KMS");
    require(
        text(output, "S3SseKmsKeyId").matches("[!-~]*"),
        "S3SseKmsKeyId must be the ID, alias or ARN of a key");
    require(
        text(members, BulkOperations.TOKEN).length() <= TOKEN_CHARS_MAX,
        "ClientToken has at most " + TOKEN_CHARS_MAX + " characters");
    for (var bucket : List.of(input, output)) {
      require(
          text(bucket, "S3BucketOwner").matches("|[0-9]{12}"),
          "S3BucketOwner must be an account ID of 12 digits");
      BucketAccess.validate(text(bucket, "S3Bucket"), bucket.text("S3KeyPrefix"));
    }
    var types = output.elements("OutputType");
    require(types.stream().allMatch(String.class::isInstance), "OutputType must not contain null");
    return new BulkPutRequest(
        members,
        new ImportSource(
            text(input, "S3Bucket"),
            text(input, "S3BucketOwner"),
            text(input, "S3KeyPrefix"),
            text(input, "InputFormat"),
            Objects.requireNonNullElse(input.text("InputCompressionType"), "NONE"),
            ',',
            List.of()),
        new ExportSpec.Destination(
            text(output, "S3Bucket"),
            text(output, "S3BucketOwner"),
            text(output, "S3KeyPrefix"),
            text(output, "S3SseAlgorithm"),
            text(output, "S3SseKmsKeyId")),
        types.stream()
            .map(type -> BulkPutSpec.OutputType.valueOf(String.valueOf(type)))
            .collect(Collectors.toSet()));
  }

  @Nullable String token() {
    return members.text(BulkOperations.TOKEN);
  }

  BulkPutSpec spec(LoadTarget table) {
    return new BulkPutSpec(
        table,
        source,
        output,
        reports,
        Objects.requireNonNullElse(members.number("MaxWriteRequestUnits"), 0L),
        BulkPutSpec.Tier.valueOf(
            Objects.requireNonNullElse(members.text("PerformanceTier"), "STANDARD")));
  }

  /** Returns the job attributes that a description repeats, with their defaults. */
  Map<String, String> echoed(String account) {
    var defaults = Map.of("S3BucketOwner", account, "InputCompressionType", source.compression());
    var attributes = new HashMap<String, String>();
    for (String name : List.of(BulkOperations.INPUT, BulkOperations.OUTPUT)) {
      attributes.put(name, MembersJson.of(Objects.requireNonNull(members.members(name)), defaults));
    }
    String token = token();
    if (token != null) {
      attributes.put(BulkOperations.TOKEN, token);
    }
    return attributes;
  }

  private static String text(Members members, String name) {
    return Objects.requireNonNullElse(members.text(name), "");
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw RequestException.validation("Invalid Request: " + problem + ".");
    }
  }
}
