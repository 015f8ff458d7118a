package dev.stator.client.experiment.traffic;

import dev.stator.client.support.http.ErrorKind;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The result of a request.
 *
 * @param code an error code, or that of one of the constants
 * @param reasons the distinct error codes of a transaction's or a batch's parts
 */
public record CallResult(String code, List<String> reasons) {
  public static final CallResult OK = new CallResult("OK", List.of());

  /** A batch with unprocessed items or keys. That is not an error. */
  public static final CallResult PARTIAL = new CallResult("PartlyProcessed", List.of());

  public static final CallResult NO_RESPONSE = new CallResult("NoResponse", List.of());

  private static final String FAILED_CONDITION = "ConditionalCheckFailed";

  /** Cannot match within an item, because an attribute's value is an object. */
  private static final Pattern REASON = Pattern.compile("\"Code\"\\s*:\\s*\"(\\w{1,100})\"");

  /**
   * Reads an error response.
   *
   * @param defaultCode for a body that states none
   */
  public static CallResult ofError(String body, String defaultCode) {
    String code = ErrorKind.code(body);
    return new CallResult(code.isEmpty() ? defaultCode : code, reasonsIn(body));
  }

  /**
   * Reads a response of BatchExecuteStatement, which has status 200 even if every statement failed.
   */
  public static CallResult ofStatements(String body) {
    var reasons = reasonsIn(body);
    return reasons.isEmpty() ? OK : new CallResult("StatementError", reasons);
  }

  private static List<String> reasonsIn(String body) {
    return REASON
        .matcher(body)
        .results()
        .map(match -> match.group(1))
        .filter(reason -> !reason.equals("None"))
        .distinct()
        .sorted()
        .toList();
  }

  /** A failed condition is a success, because the database has evaluated the request. */
  public boolean succeeded() {
    return equals(OK)
        || equals(PARTIAL)
        || code.equals(FAILED_CONDITION + "Exception")
        || reasons.equals(List.of(FAILED_CONDITION));
  }

  boolean isAllowedBy(Set<String> codes) {
    return codes.contains(code)
        || (!reasons.isEmpty()
            && reasons.stream()
                .allMatch(reason -> reason.equals(FAILED_CONDITION) || codes.contains(reason)));
  }

  public boolean hasThrottledPart() {
    return !Collections.disjoint(
        reasons,
        List.of("ThrottlingError", "ProvisionedThroughputExceeded", "RequestLimitExceeded"));
  }

  /** Whether another transaction had locked an item. */
  public boolean isConflict() {
    return code.equals("TransactionConflictException") || reasons.contains("TransactionConflict");
  }

  public String text() {
    return reasons.isEmpty() ? code : code + " (" + String.join(", ", reasons) + ")";
  }
}
