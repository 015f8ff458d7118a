package dev.stator.deploy.init.document;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import dev.stator.archive.text.json.ByteOrderMarkFilter;
import dev.stator.archive.text.json.JsonItemReader;
import dev.stator.proto.json.JsonFactories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reads JSON, which may have comments and trailing commas. */
public final class JsonDocument {
  /** Chooses the fields to leave out, which then do not count towards the size limit. */
  public interface Filter {
    /**
     * @param field the parser's position at the field's name
     * @param earlier the fields of the same object that were read before this one
     */
    boolean skips(JsonStreamContext field, Map<String, Node> earlier);
  }

  private final Documents size = new Documents();
  private final Path file;
  private final JsonParser json;
  private final Filter filter;

  private JsonDocument(Path file, JsonParser json, Filter filter) {
    this.file = file;
    this.json = json;
    this.filter = filter;
  }

  /**
   * Returns the top-level values of a file.
   *
   * @param skipped the names of fields to leave out, below the top two levels
   */
  public static List<Node> read(Path file, Set<String> skipped) throws IOException {
    return read(
        file,
        (field, _) -> field.getNestingDepth() > 2 && skipped.contains(field.getCurrentName()));
  }

  public static List<Node> read(Path file, Filter filter) throws IOException {
    try (var text = Documents.open(file);
        var json = JsonFactories.EDITED_ITEMS.createParser(new ByteOrderMarkFilter(text))) {
      var document = new JsonDocument(file, json, filter);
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
      String name = json.currentName();
      boolean skips = filter.skips(json.getParsingContext(), fields);
      json.nextToken();
      if (skips) {
        json.skipChildren();
      } else {
        Documents.put(fields, size.count(namePlace, name), value(namePlace));
      }
    }
    return Node.of(place, fields);
  }
}
