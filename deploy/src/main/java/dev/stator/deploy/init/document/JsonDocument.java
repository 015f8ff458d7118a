package dev.stator.deploy.init.document;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import dev.stator.archive.text.json.ByteOrderMarkFilter;
import dev.stator.archive.text.json.JsonItemReader;
import dev.stator.proto.json.JsonFactories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;

/** Reads JSON, which may have comments and trailing commas. */
public final class JsonDocument {
  private final Documents size = new Documents();
  private final Path file;
  private final JsonParser json;
  private final Set<String> skipped;

  private JsonDocument(Path file, JsonParser json, Set<String> skipped) {
    this.file = file;
    this.json = json;
    this.skipped = skipped;
  }

  /**
   * Returns the top-level values of a file.
   *
   * @param skipped the names of fields to leave out, below the top two levels
   */
  public static List<Node> read(Path file, Set<String> skipped) throws IOException {
    try (var text = Documents.open(file);
        var json = JsonFactories.EDITED_ITEMS.createParser(new ByteOrderMarkFilter(text))) {
      var document = new JsonDocument(file, json, skipped);
      var roots = new ArrayList<Node>();
      try {
        while (json.nextToken() != null) {
          roots.add(document.value(document.place()));
        }
      } catch (JsonProcessingException e) {
        throw syntaxError(file, json, e);
      }
      return roots;
    }
  }

  public static InitException syntaxError(Path file, JsonParser json, JsonProcessingException e) {
    return new Place(file, json.currentLocation().getLineNr()).error(JsonItemReader.describe(e));
  }

  private Place place() {
    return new Place(file, json.currentTokenLocation().getLineNr());
  }

  private Node value(Place place) throws IOException {
    String text = size.count(place, json.getText());
    if (json.isExpectedStartArrayToken()) {
      var elements = new ArrayList<Node>();
      while (json.nextToken() != JsonToken.END_ARRAY) {
        elements.add(value(place()));
      }
      return Node.of(place, elements);
    }
    if (json.isExpectedStartObjectToken()) {
      return object(place);
    }
    return json.hasToken(JsonToken.VALUE_NULL) ? Node.absent(place) : Node.of(place, text);
  }

  private Node object(Place place) throws IOException {
    var fields = new LinkedHashMap<String, Node>();
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      var namePlace = place();
      String name = size.count(namePlace, json.currentName());
      boolean skips = skipped.contains(name) && json.getParsingContext().getNestingDepth() > 2;
      json.nextToken();
      if (skips) {
        json.skipChildren();
      } else {
        Documents.put(fields, name, value(namePlace));
      }
    }
    return Node.of(place, fields);
  }
}
