package dev.stator.router.request.operation.tableimport;

import dev.stator.model.datajob.DataJob;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.tableimport.ImportSource;
import dev.stator.proto.cluster.TableChange;
import dev.stator.router.request.datajob.DataJobs;
import dev.stator.router.request.definition.rules.TableCreation;
import dev.stator.router.request.json.MembersJson;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.operation.strict.StrictTableRules;
import dev.stator.router.request.operation.table.LoadedTables;
import dev.stator.router.request.table.TableArn;
import dev.stator.router.request.validation.Members;
import dev.stator.router.security.access.AccessCheck;
import dev.stator.router.security.access.BucketAccess;
import dev.stator.router.security.access.Resource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** ImportTable: records a new table, and the job that fills it from the objects under a prefix. */
public final class ImportTable implements OperationHandler {
  private static final int CONCURRENT_IMPORTS_MAX = 50;
  private static final Duration TOKEN_LIFETIME = Duration.ofHours(8);

  /** Leaves room in the job's property for its progress and failure. */
  private static final int RECORD_CHARS_MAX = 56 << 10;

  /** Requires the action on the new table, and permission to list and read the objects. */
  public static List<AccessCheck> access(Call call, String action) {
    var source = source(call.members());
    var checks = new ArrayList<AccessCheck>();
    checks.add(new AccessCheck(action, Resource.named(tableArn(call).toString())));
    checks.addAll(BucketAccess.readChecks(source.bucket(), source.prefix()));
    return checks;
  }

  @Override
  public Reply handle(Call call) {
    var arn = tableArn(call);
    var source = source(call.members());
    BucketAccess.validate(source.bucket(), source.prefix());
    var parameters = parameters(call).as(call.services().model().input("CreateTable"));
    var creation = TableCreation.of(parameters, arn.account(), arn.region(), call.nowMillis());
    StrictTableRules.checkCreation(call, parameters, creation.definition());
    var attributes = attributes(call.members());
    var earlier = withSameToken(call, attributes);
    if (earlier != null) {
      return Imports.description(earlier);
    }
    if (DataJobs.countActive(
            call.services().properties().image(), DataJob.Kind.IMPORT, arn.account(), arn.region())
        >= CONCURRENT_IMPORTS_MAX) {
      throw new RequestException(
          ErrorCode.LIMIT_EXCEEDED,
          "Subscriber limit exceeded: Only 50 imports can be in progress at the same time.");
    }
    var job =
        DataJob.start(
            DataJob.Kind.IMPORT,
            arn.account(),
            arn.region(),
            arn.name(),
            call.nowMillis(),
            attributes);
    if (job.encode().length() > RECORD_CHARS_MAX) {
      throw RequestException.validation(
          "The parameters of an import can have at most 56 KB. Put the column names into the files instead of HeaderList.");
    }
    if (LoadedTables.create(call, creation, job, 0, Map.of())
        instanceof TableChange.Accepted(var table, _)) {
      return Imports.description(job.with(Map.of(Imports.TABLE_ID, table.tableUuid())));
    }
    earlier = withSameToken(call, attributes);
    if (earlier == null) {
      throw new RequestException(ErrorCode.RESOURCE_IN_USE, "Table already exists: " + arn.name());
    }
    return Imports.description(earlier);
  }

  private static Members parameters(Call call) {
    return Objects.requireNonNull(call.members().members("TableCreationParameters"));
  }

  private static TableArn tableArn(Call call) {
    return TableArn.of(call.principal(), parameters(call).requiredText("TableName"));
  }

  private static ImportSource source(Members request) {
    var bucket = Objects.requireNonNull(request.members("S3BucketSource"));
    String format = request.requiredText("InputFormat");
    var options = request.members("InputFormatOptions");
    var csv = options == null ? null : options.members("Csv");
    if (csv != null && !format.equals("CSV")) {
      throw RequestException.validation(
          "Invalid Request: Unsupported InputFormatOptions for the given input format: " + format);
    }
    List<String> headers =
        csv == null ? List.of() : csv.elements("HeaderList").stream().map(String::valueOf).toList();
    if (Set.copyOf(headers).size() < headers.size()) {
      throw RequestException.validation(
          "Invalid Request: HeaderList contains a name more than once");
    }
    return new ImportSource(
        bucket.requiredText("S3Bucket"),
        textOr(bucket, "S3BucketOwner", ""),
        textOr(bucket, "S3KeyPrefix", ""),
        format,
        textOr(request, "InputCompressionType", "NONE"),
        csv == null ? ',' : textOr(csv, "Delimiter", ",").charAt(0),
        headers);
  }

  private static String textOr(Members members, String name, String otherwise) {
    return Objects.requireNonNullElse(members.text(name), otherwise);
  }

  private static Map<String, String> attributes(Members request) {
    var attributes = new HashMap<>(source(request).attributes());
    for (String name : Imports.STRUCTURES) {
      var structure = request.members(name);
      if (structure != null) {
        attributes.put(name, MembersJson.of(structure));
      }
    }
    if (request.has(Imports.TOKEN)) {
      attributes.put(Imports.TOKEN, request.requiredText(Imports.TOKEN));
    }
    return attributes;
  }

  /** Returns the import that this request repeats, if any. */
  private static @Nullable DataJob withSameToken(Call call, Map<String, String> attributes) {
    String token = attributes.get(Imports.TOKEN);
    for (var job : token == null ? List.<DataJob>of() : Imports.of(call).reversed()) {
      boolean expired =
          job.ended() && call.nowMillis() - job.endedMillis() > TOKEN_LIFETIME.toMillis();
      if (!expired && Objects.equals(token, job.attributes().get(Imports.TOKEN))) {
        if (!job.attributes().entrySet().containsAll(attributes.entrySet())) {
          throw new RequestException(
              ErrorCode.IMPORT_CONFLICT,
              "Import conflict: Duplicate request detected with conflicting parameters");
        }
        return job;
      }
    }
    return null;
  }
}
