package dev.stator.client.experiment.result;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.stator.proto.json.JsonMappers;

/** Parses requests and responses, which need not be JSON at all. */
final class LenientJson {
  private LenientJson() {}

  /** Returns the first value in the text, or a missing node. */
  static JsonNode parse(String text) {
    try {
      return JsonMappers.items().readTree(text);
    } catch (JsonProcessingException e) {
      return MissingNode.getInstance();
    }
  }
}
