package dev.stator.deploy.init;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import dev.stator.archive.text.MalformedFileException;
import dev.stator.archive.text.json.ByteOrderMarkFilter;
import dev.stator.deploy.init.document.Documents;
import dev.stator.deploy.init.document.InitException;
import dev.stator.deploy.init.document.JsonDocument;
import dev.stator.deploy.init.document.Place;
import dev.stator.proto.json.JsonFactories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What the first JSON value of a file shows about it: whether it defines tables, and which arrays
 * of rows it has. Reading it takes bounded memory. A file in another format has an empty outline.
 */
final class FileOutline {
  private static final int DEPTH_MAX = 4;
  private static final int ARRAYS_MAX = 2_500;
  private static final int NAME_CHARS_MAX = 1_024;

  /** The fields of batch requests and responses that hold an array for each table. */
  private static final Set<String> TABLE_MAPS =
      Set.of("RequestItems", "UnprocessedItems", "Responses");

  private static final Pattern TEMPLATE =
      Pattern.compile("(?s)/AWSTemplateFormatVersion=.*|/Resources/[^/]*/Type=\\w+::.*");
  private static final Pattern MODEL = Pattern.compile("/DataModel/0/(TableName|KeyAttributes).*");
  private static final Pattern TABLE =
      Pattern.compile(
          "(?:/0)?(?:/Table|/TableDescription)?/(TableName(?==)|KeySchema(?=\\[)|AttributeDefinitions(?=\\[)).*");

  private static final Pattern TERRAFORM =
      Pattern.compile("/(format_version=|terraform_version=|(?:planned_)?values/root_module\\{)");

  private final Path file;
  private final Map<String, Place> arrays = new LinkedHashMap<>();
  private final Set<String> tableMembers = new HashSet<>();
  private final Set<String> terraformMembers = new HashSet<>();
  private boolean template;
  private boolean model;
  private boolean otherFields;
  private boolean batch;
  private @Nullable InitException syntaxError;

  private FileOutline(Path file) {
    this.file = file;
  }

  static FileOutline of(Path file) throws IOException {
    var outline = new FileOutline(file);
    try (var text = Documents.open(file);
        var json = JsonFactories.EDITED_ITEMS.createParser(new ByteOrderMarkFilter(text))) {
      outline.read(json);
    } catch (MalformedFileException _) {
      // The import reports it, with the encoding that the file's options name.
    }
    return outline;
  }

  private void read(JsonParser json) throws IOException {
    boolean isJson = false;
    try {
      // Further values matter only as further batch requests, which may name other tables.
      while (json.nextToken() != null && json.currentToken().isStructStart()) {
        isJson = true;
        visit(json, "", 0);
        if (definesTables() || arrays.isEmpty() || !hasOnlyArrays()) {
          return;
        }
      }
      if (!isJson && !json.hasCurrentToken()) {
        syntaxError = new Place(file, 1).error("The file is empty");
      }
    } catch (JsonProcessingException e) {
      if (isJson) {
        syntaxError = JsonDocument.syntaxError(file, json, e);
      } else if (e.getOriginalMessage().contains("'`'")) {
        syntaxError = new Place(file, 1).error(Documents.CODE_FENCE);
      }
    }
  }

  /**
   * Visits a value and, of an array, only the first element. The top-level array is not finished.
   */
  private void visit(JsonParser json, String path, int depth) throws IOException {
    var token = json.currentToken();
    if (token == JsonToken.VALUE_STRING) {
      recognize(path + "=" + (path.endsWith("/Type") ? json.getText() : ""));
    } else if (token == JsonToken.START_ARRAY) {
      recognize(path + "[");
    } else if (depth == 2 && path.endsWith("/root_module")) {
      recognize(path + "{");
    }
    if (depth == DEPTH_MAX || !token.isStructStart()) {
      json.skipChildren();
    } else if (token == JsonToken.START_OBJECT) {
      visitFields(json, path, depth);
    } else if (json.nextToken() != JsonToken.END_ARRAY) {
      visit(json, path + "/0", depth + 1);
      while (depth > 0 && !definesTables() && json.nextToken() != JsonToken.END_ARRAY) {
        json.skipChildren();
      }
    }
  }

  private void visitFields(JsonParser json, String path, int depth) throws IOException {
    boolean inTableMap = depth == 1 && TABLE_MAPS.contains(path.substring(1));
    while (!definesTables() && json.nextToken() == JsonToken.FIELD_NAME) {
      String name = json.currentName();
      var place = new Place(file, json.currentTokenLocation().getLineNr());
      boolean array = json.nextToken() == JsonToken.START_ARRAY;
      if (array && (depth == 0 || inTableMap) && name.length() <= NAME_CHARS_MAX) {
        batch |= inTableMap;
        if (arrays.size() < ARRAYS_MAX) {
          arrays.putIfAbsent(name, place);
        }
      } else if (depth == 0) {
        otherFields = true;
      }
      visit(json, path + "/" + name, depth + 1);
    }
  }

  private void recognize(String feature) {
    template |= TEMPLATE.matcher(feature).matches();
    model |= MODEL.matcher(feature).matches();
    if (TERRAFORM.matcher(feature).matches()) {
      terraformMembers.add(feature);
    }
    var table = TABLE.matcher(feature);
    if (table.matches()) {
      tableMembers.add(table.group(1));
    }
  }

  boolean definesTables() {
    return template || model || isTerraform() || tableMembers.size() > 1;
  }

  /** Whether the file is the output of {@code terraform show -json}. */
  boolean isTerraform() {
    return terraformMembers.size() > 2;
  }

  boolean isWorkbenchModel() {
    return model;
  }

  /** The top-level arrays, or those of a batch request, by name. */
  Map<String, Place> arrays() {
    return arrays;
  }

  /** Whether the file is an array for each table, and not an item or a page that has arrays. */
  boolean hasOnlyArrays() {
    return batch || !otherFields;
  }

  @Nullable InitException syntaxError() {
    return syntaxError;
  }
}
