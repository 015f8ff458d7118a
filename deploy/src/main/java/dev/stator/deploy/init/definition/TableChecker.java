package dev.stator.deploy.init.definition;

import static dev.stator.archive.text.ItemBuilder.quote;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.stator.archive.text.GroupedNotices;
import dev.stator.client.support.table.TableClient;
import dev.stator.deploy.init.document.Documents;
import dev.stator.deploy.init.document.Node;
import dev.stator.model.error.RequestException;
import dev.stator.model.table.TableSchema;
import dev.stator.router.request.definition.rules.TableCreation;
import dev.stator.router.request.json.MemberText;
import dev.stator.router.request.json.RequestReader;
import dev.stator.router.request.validation.ApiModel;
import dev.stator.router.request.validation.Constraints;
import dev.stator.router.request.validation.Members;
import dev.stator.router.request.validation.Shape;
import dev.stator.router.request.validation.TableNames;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the members of a CreateTable request into a {@link TableSpec}. The API model gives each
 * value its type, and the router's rules check the request, so that no table fails on creation
 * after others were created. It also accepts TimeToLiveSpecification, a stream's Tags, and Replicas
 * as region names.
 */
final class TableChecker {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final String TIME_TO_LIVE = "TimeToLiveSpecification";
  private static final String STREAM = "StreamSpecification";
  private static final Set<String> UNSUPPORTED =
      Set.of("GlobalTableSourceArn", "GlobalTableSettingsReplicationMode");
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{\\s*\\w+[:(]|#\\{AWS::");
  private static final Pattern POSSIBLE_VARIABLE = Pattern.compile("[$#{]\\{[^{}]++}");

  private final ApiModel model = ApiModel.load();
  private final Deployment deployment;
  private final Consumer<String> notes;

  TableChecker(Deployment deployment, Consumer<String> notes) {
    this.deployment = deployment;
    this.notes = notes;
  }

  TableSpec check(Node table, @Nullable String logicalId, List<String> aliases) {
    checkVariables(table);
    var name = table.require("TableName");
    if (!TableNames.isValid(name.text())) {
      throw name.error(
          "The table name %s must have 3 to 255 letters, digits or the characters _ - ."
              .formatted(quote(name.text())));
    }
    var members = withoutCustomerKey(table).without(TIME_TO_LIVE, "Replicas");
    var stream = members.get(STREAM);
    if (stream.isMap()) {
      members = members.with(STREAM, stream.without("Tags"));
    }
    var request = structure(members, model.input("CreateTable"));
    return new TableSpec(
        table.place(),
        logicalId,
        aliases,
        request,
        schema(table, request),
        timeToLive(table),
        streamTags(members, stream),
        replicaRegions(table));
  }

  /** Any text is a valid attribute name, so DynamoDB's rules would accept a variable as one. */
  private void checkVariables(Node value) {
    if (value.isMap()) {
      value
          .without("ResourcePolicy", "KMSMasterKeyId")
          .fields()
          .values()
          .forEach(this::checkVariables);
    } else if (value.isList()) {
      value.list().forEach(this::checkVariables);
    } else if (value.isText() && VARIABLE.matcher(value.text()).find()) {
      throw value.error(
          quote(value.text())
              + " has an unresolved variable. Use Fn::Sub or a literal value, or give --init the serverless.yml that includes this file");
    } else if (value.isText() && POSSIBLE_VARIABLE.matcher(value.text()).find()) {
      notes.accept(
          value
              .place()
              .note(
                  quote(value.text())
                      + " is used literally. If it has a variable, use Fn::Sub or write its value."));
    }
  }

  /** A new cluster has no customer keys, and AWS's keys do not exist here. */
  private Node withoutCustomerKey(Node table) {
    var encryption = table.get("SSESpecification");
    if (!encryption.has("KMSMasterKeyId")) {
      return table;
    }
    notes.accept(encryption.get("KMSMasterKeyId").place().note("KMSMasterKeyId is ignored."));
    return table.with("SSESpecification", encryption.without("KMSMasterKeyId"));
  }

  private TableSchema schema(Node table, ObjectNode request) {
    String name = table.get("TableName").text();
    try {
      var creation =
          TableCreation.of(
              validate("CreateTable", request), deployment.account(), deployment.region(), 0);
      var keys =
          Stream.of(creation.partitionKey(), creation.sortKey()).filter(Objects::nonNull).toList();
      return TableClient.schema(name, keys).changed(creation.definition().derived());
    } catch (RequestException e) {
      throw table.error("The table " + name + " is invalid: " + e.text());
    }
  }

  private Members validate(String operation, ObjectNode request) {
    byte[] body = request.toString().getBytes(UTF_8);
    var members = RequestReader.read(body, body.length, model.input(operation));
    Constraints.check(members, /* quoting= */ true, (_, _) -> false, MemberText::json);
    return members;
  }

  private @Nullable String timeToLive(Node table) {
    var setting = table.get(TIME_TO_LIVE);
    if (!setting.isPresent() || !setting.require("Enabled").flag()) {
      return null;
    }
    var request = structure(table.only("TableName", TIME_TO_LIVE), model.input("UpdateTimeToLive"));
    try {
      validate("UpdateTimeToLive", request);
    } catch (RequestException e) {
      throw setting.error(e.text());
    }
    return setting.get("AttributeName").text();
  }

  /** A stream's tags have the same rules as a table's. */
  private @Nullable JsonNode streamTags(Node members, Node stream) {
    if (!stream.has("Tags")) {
      return null;
    }
    if (!stream.get("StreamEnabled").flag()) {
      throw stream.error("A stream that is not enabled cannot have Tags. Remove them");
    }
    var tagged = members.with("Tags", stream.get("Tags")).at(stream.get("Tags").place());
    var request = structure(tagged, model.input("CreateTable"));
    var _ = schema(tagged, request);
    return request.get("Tags");
  }

  private List<String> replicaRegions(Node table) {
    var replicas = table.get("Replicas");
    var named = replicas.list().stream().map(Node::text).distinct().toList();
    var missing = named.stream().filter(name -> !deployment.regions().contains(name)).toList();
    if (!missing.isEmpty()) {
      notes.accept(
          replicas
              .place()
              .note(
                  "%s gets no replica in %s. Add --regions to run more regions."
                      .formatted(table.get("TableName").text(), GroupedNotices.list(missing))));
    }
    return deployment.regions().stream().skip(1).filter(named::contains).toList();
  }

  private static ObjectNode structure(Node value, Shape.Structure shape) {
    var object = JSON.objectNode();
    value
        .fields()
        .forEach((name, field) -> {
          var member = shape.member(name);
          if (member == null) {
            throw field.error(
                "Unknown property %s. Expected one of: %s"
                    .formatted(quote(name), String.join(", ", supportedMembers(shape))));
          }
          // CloudFormation accepts an empty list of indexes, but the API does not.
          if (field.isPresent() && !(field.isList() && field.list().isEmpty())) {
            if (UNSUPPORTED.contains(name)) {
              throw field.error("Stator does not support " + name + ". Remove it");
            }
            object.set(name, convert(field, member.shape()));
          }
        });
    for (var member : shape.members()) {
      if (member.required() && !object.has(member.name())) {
        throw value.error(member.name() + " is missing");
      }
    }
    return object;
  }

  private static List<String> supportedMembers(Shape.Structure shape) {
    return shape.members().stream()
        .map(Shape.Member::name)
        .filter(name -> !UNSUPPORTED.contains(name))
        .sorted()
        .toList();
  }

  private static JsonNode convert(Node value, Shape shape) {
    return switch (shape) {
      case Shape.Structure structure -> structure(value, structure);
      case Shape.Sequence sequence ->
          JSON.arrayNode()
              .addAll(
                  value.list().stream().map(each -> convert(each, sequence.element())).toList());
      case Shape.Text text -> JSON.textNode(text(value, text.values()));
      case Shape.Numeric _ -> JSON.numberNode(value.number());
      case Shape.Flag _ -> JSON.booleanNode(value.flag());
      case Shape.Dictionary _, Shape.Item _, Shape.AttributeValue _, Shape.Blob _ ->
          throw new IllegalStateException("A table definition has no " + shape.name());
    };
  }

  private static String text(Node value, @Nullable List<String> allowed) {
    if (allowed != null && !allowed.contains(value.text())) {
      throw value.error(
          "Expected one of %s, but found %s"
              .formatted(String.join(", ", allowed), quote(value.text())));
    }
    return Documents.decodedText(value);
  }
}
