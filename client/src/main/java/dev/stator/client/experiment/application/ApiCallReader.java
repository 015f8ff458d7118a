package dev.stator.client.experiment.application;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.stator.client.experiment.traffic.ApiCall;
import dev.stator.proto.json.JsonFactories;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Finds the tables of a request, and whether it writes. The body can be incomplete or invalid. */
final class ApiCallReader {
  private static final int TABLES_MAX = 10;
  private static final Set<String> WRITES =
      Set.of("PutItem", "UpdateItem", "DeleteItem", "BatchWriteItem", "TransactWriteItems");

  /** PartiQL operations are reads unless they have a statement that writes. */
  private static final Set<String> READS =
      Set.of(
          "GetItem",
          "BatchGetItem",
          "TransactGetItems",
          "Query",
          "Scan",
          "SearchVectors",
          "ExecuteStatement",
          "BatchExecuteStatement",
          "ExecuteTransaction");

  /** The members that contain the parts of a transaction or of a PartiQL batch. */
  private static final Set<String> CONTAINERS =
      Set.of(
          "TransactItems",
          "Put",
          "Update",
          "Delete",
          "Get",
          "ConditionCheck",
          "Statements",
          "TransactStatements");

  private static final Pattern NAME_OR_ARN = Pattern.compile("(?:arn:[^/]*/)?([\\w.-]{1,255})");

  /** A comment, a string, a quoted name or a word of PartiQL. */
  private static final Pattern TOKEN =
      Pattern.compile("(?s)--[^\n]*|/\\*.*?\\*/|'[^']*'|\"[^\"]*\"|\\w+");

  private final Set<String> tables = new TreeSet<>();
  private boolean writes;

  private ApiCallReader() {}

  static ApiCall read(String operation, String body) {
    var reader = new ApiCallReader();
    try (var json = JsonFactories.ITEMS.createParser(body)) {
      reader.readMembers(json);
    } catch (IOException e) {
      reader.tables.add(ApiCall.UNKNOWN);
    }
    var access = READS.contains(operation) ? ApiCall.Access.READ : ApiCall.Access.OTHER;
    if (reader.writes || WRITES.contains(operation)) {
      access = ApiCall.Access.WRITE;
    }
    if (access != ApiCall.Access.OTHER && reader.tables.isEmpty()) {
      reader.tables.add(ApiCall.UNKNOWN);
    }
    return new ApiCall(operation, List.copyOf(reader.tables), access);
  }

  private void readMembers(JsonParser json) throws IOException {
    while (json.nextToken() != null) {
      if (json.hasToken(JsonToken.FIELD_NAME) && !CONTAINERS.contains(json.currentName())) {
        String name = json.currentName();
        json.nextToken();
        switch (name) {
          case "TableName" -> addTable(json.getValueAsString(""));
          case "Statement" -> readStatement(json.getValueAsString(""));
          case "RequestItems" -> readBatch(json);
          default -> json.skipChildren();
        }
      }
    }
  }

  private void readBatch(JsonParser json) throws IOException {
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      addTable(json.currentName());
      json.nextToken();
      json.skipChildren();
    }
  }

  private void readStatement(String statement) {
    boolean tableFollows = false;
    for (var tokens = TOKEN.matcher(statement); tokens.find(); ) {
      String token = tokens.group();
      if (token.startsWith("--") || token.startsWith("/*")) {
        continue;
      }
      if (tableFollows) {
        addTable(token.replace("\"", ""));
        return;
      }
      String keyword = token.toUpperCase(Locale.ROOT);
      writes |= List.of("INSERT", "UPDATE", "DELETE").contains(keyword);
      tableFollows = List.of("FROM", "INTO", "UPDATE").contains(keyword);
    }
  }

  private void addTable(String text) {
    var name = NAME_OR_ARN.matcher(text);
    tables.add(name.matches() && tables.size() < TABLES_MAX ? name.group(1) : ApiCall.UNKNOWN);
  }
}
