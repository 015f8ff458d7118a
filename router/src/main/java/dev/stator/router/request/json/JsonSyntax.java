package dev.stator.router.request.json;

import dev.stator.proto.json.NameTooLongException;
import dev.stator.proto.json.RequestParsers;
import java.io.IOException;

/** Checks whether input is well-formed JSON. */
public final class JsonSyntax {
  private JsonSyntax() {}

  /** Whether {@code body} is one JSON value and nothing else, within the limits of requests. */
  public static boolean isWellFormed(byte[] body) {
    try {
      return RequestParsers.SHARED.parse(
          body,
          body.length,
          parser -> parser.nextToken() != null && parser.skipChildren().nextToken() == null);
    } catch (NameTooLongException e) {
      return true; // The request already has the error for that name.
    } catch (IOException e) {
      return false;
    }
  }
}
