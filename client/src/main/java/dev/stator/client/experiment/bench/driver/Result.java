package dev.stator.client.experiment.bench.driver;

import com.fasterxml.jackson.core.JsonProcessingException;
import dev.stator.client.support.http.ErrorKind;
import dev.stator.proto.json.JsonMappers;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The outcome of an operation as an application sees it, after all retries. */
public enum Result {
  OK,
  CONDITION_FAILED,
  /** A transaction was cancelled because another one had locked one of its items. */
  CONFLICT,
  /** The last attempt was throttled. */
  THROTTLED,
  /** The SDK gave up, or received an error that it does not retry. */
  ERROR;

  private static final Pattern REASON = Pattern.compile("\"Code\"\\s*:\\s*\"(\\w+)\"");
  private static final Set<String> TEMPORARY_REASONS =
      Set.of("TransactionConflict", "ThrottlingError", "ProvisionedThroughputExceeded");

  private static final Pattern UNPROCESSED =
      Pattern.compile("\"Unprocessed(Items|Keys)\"\\s*:\\s*\\{\\s*\"");

  /** Returns whether the response to a batch lists unprocessed items or keys. */
  public static boolean isPartial(String body) {
    int at = body.lastIndexOf("\"Unprocessed");
    return at >= 0 && UNPROCESSED.matcher(body).region(at, body.length()).lookingAt();
  }

  /** Returns the request for the rest of a partly processed batch, or null if it is not JSON. */
  static @Nullable String unprocessedRequest(String body) {
    try {
      var response = JsonMappers.items().readTree(body);
      return JsonMappers.items()
          .createObjectNode()
          .put("ReturnConsumedCapacity", "INDEXES")
          .set(
              "RequestItems",
              response.get(
                  response.has("UnprocessedKeys") ? "UnprocessedKeys" : "UnprocessedItems"))
          .toString();
    } catch (JsonProcessingException e) {
      return null;
    }
  }

  /** Classifies an error response that SDKs do not retry, such as a cancelled transaction. */
  public static Result ofFinalError(String body) {
    if (!ErrorKind.code(body).equals("TransactionCanceledException")) {
      return ERROR;
    }
    var reasons =
        REASON
            .matcher(body)
            .results()
            .map(reason -> reason.group(1))
            .filter(code -> !code.equals("None"))
            .collect(Collectors.toCollection(HashSet::new));
    if (reasons.remove("ConditionalCheckFailed") && reasons.isEmpty()) {
      return CONDITION_FAILED;
    }
    if (reasons.isEmpty() || !TEMPORARY_REASONS.containsAll(reasons)) {
      return ERROR;
    }
    return reasons.equals(Set.of("TransactionConflict")) ? CONFLICT : THROTTLED;
  }
}
