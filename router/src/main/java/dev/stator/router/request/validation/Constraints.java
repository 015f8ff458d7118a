package dev.stator.router.request.validation;

import dev.stator.model.error.ErrorMessage;
import dev.stator.model.error.RequestException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks a request's members against the API model and collects what it finds as DynamoDB does: at
 * most ten errors, in the model's order, in one message.
 */
public final class Constraints {
  private static final int ERRORS_MAX = 10;
  private static final String MEMBER = "member";
  private static final Pattern TABLE_ARN =
      Pattern.compile("arn:([^:]*):dynamodb:([^:]*):([^:]*):table/[a-zA-Z0-9_.-]{3,255}");
  private static final Pattern ACCOUNT = Pattern.compile("[0-9]{12}");

  private final boolean quoting;
  private final BiPredicate<String, String> acceptsArnIn;
  private List<Violation> found = List.of();

  /** A position in the request. A step can be a long name, so only a violation builds the text. */
  private record Path(@Nullable Path parent, Object step) {
    static final Path ROOT = new Path(null, "");

    Path then(Object next) {
      return new Path(this, next);
    }

    @Override
    public String toString() {
      var last = ErrorMessage.quote(step.toString());
      return parent == null || parent.parent == null ? last : parent + "." + last;
    }
  }

  private Constraints(boolean quoting, BiPredicate<String, String> acceptsArnIn) {
    this.quoting = quoting;
    this.acceptsArnIn = acceptsArnIn;
  }

  /**
   * Rejects the request when a member fails to satisfy a constraint of the model.
   *
   * @param quoting whether messages show the values that they are about
   * @param acceptsArnIn tests the AWS partition and the region of a table ARN
   * @param json shows a list or map as the request has it
   */
  public static void check(
      Members members,
      boolean quoting,
      BiPredicate<String, String> acceptsArnIn,
      Function<Object, String> json) {
    var constraints = new Constraints(quoting, acceptsArnIn);
    constraints.structure(Path.ROOT, members);
    var found = constraints.found;
    if (found.isEmpty()) {
      return;
    }
    if (found.stream().anyMatch(Violation::isOfAbsence)) {
      members.judgeByOlderRules();
    }
    if (!members.shape().isOfItems()) {
      throw refusal(found);
    }
    if (members.isUnderOlderRules()) {
      throw refusal(withoutNameBesideOthers(found));
    }
    StagedRefusal.refuse(members, found, json);
  }

  /** Rejects the request when the one member fails to satisfy a constraint of the model. */
  public static void check(Members members, String name) {
    var constraints = new Constraints(true, (_, _) -> false);
    var member = members.shape().member(name);
    var value = member == null ? null : members.get(member);
    if (member != null && value != null) {
      constraints.value(Path.ROOT.then(member.label()), member.shape(), value);
    }
    if (!constraints.found.isEmpty()) {
      throw refusal(constraints.found);
    }
  }

  /** An invalid table name is reported only if there is no other violation. */
  private static List<Violation> withoutNameBesideOthers(List<Violation> found) {
    var others = found.stream().filter(violation -> !violation.isOfTableName()).toList();
    return others.isEmpty() ? found : others;
  }

  /** Returns the error for one violation, in the format in which DynamoDB lists several. */
  public static RequestException refusal(String error) {
    return refusalFor(List.of(error));
  }

  static RequestException refusal(List<Violation> found) {
    return refusalFor(found.stream().map(Violation::text).toList());
  }

  static RequestException refusalFor(List<String> errors) {
    return RequestException.validation(
        errors.size()
            + (errors.size() == 1 ? " validation error" : " validation errors")
            + " detected: "
            + String.join("; ", errors));
  }

  private void structure(Path path, Members members) {
    var all = members.shape().members();
    for (int i = 0; i < all.size(); i++) {
      var member = all.get(i);
      var value = members.get(member);
      if (value != null) {
        value(path.then(member.label()), member.shape(), value);
      } else if (member.required()) {
        if (member.shape().name().equals(TableNames.MANAGED)) {
          throw RequestException.validation(
              "The parameter '"
                  + member.name()
                  + "' is required but was not present in the request");
        }
        error(path.then(member.label()), null, "Member must not be null");
      }
    }
  }

  private void value(Path path, Shape shape, Object value) {
    switch (shape) {
      case Shape.Text text -> text(path, text, (String) value);
      case Shape.Numeric number -> number(path, number, value);
      case Shape.Sequence sequence -> sequence(path, sequence, (List<?>) value);
      case Shape.Dictionary dictionary -> dictionary(path, dictionary, (Map<?, ?>) value);
      case Shape.Structure _ -> structure(path, (Members) value);
      case Shape.Flag _, Shape.Item _, Shape.AttributeValue _, Shape.Blob _ -> {}
    }
  }

  private void text(Path path, Shape.Text shape, String value) {
    var values = shape.values();
    if (values != null) {
      if (!values.contains(value)) {
        error(
            path, value, "Member must satisfy enum value set: [" + String.join(", ", values) + "]");
      }
      return;
    }
    switch (shape.name()) {
      case TableNames.MANAGED -> managedTable(path, value);
      case TableNames.OF_ITEMS -> tableOfItems(path, value);
      case "IndexName" -> {
        length(path, shape.length(), characters(value), value);
        pattern(path, shape.pattern(), value);
      }
      default -> {
        pattern(path, shape.pattern(), value);
        length(path, shape.length(), characters(value), value);
      }
    }
  }

  private static int characters(String text) {
    return text.codePointCount(0, text.length());
  }

  private void pattern(Path path, @Nullable Pattern pattern, String value) {
    if (pattern != null && !LinearPatterns.matches(pattern, value)) {
      error(path, value, "Member must satisfy regular expression pattern: " + pattern);
    }
  }

  /** A table may be given by name or by ARN; the model bounds only the longer of both. */
  private void tableOfItems(Path path, String value) {
    if (value.isEmpty()) {
      bound(path, value, "Member must have length greater than or equal to 1");
      return;
    }
    if (value.startsWith("arn:")) {
      length(path, TableNames.ARN_LENGTH, value.length(), value);
      return;
    }
    tableNamePattern(path, value);
    length(path, TableNames.LENGTH, characters(value), value);
  }

  /** As above, for operations on the table itself. */
  private void managedTable(Path path, String value) {
    if (value.startsWith("arn:")) {
      length(path, TableNames.ARN_LENGTH, value.length(), value);
      return;
    }
    length(path, TableNames.LENGTH, value.length(), value);
    tableNamePattern(path, value);
  }

  private void tableNamePattern(Path path, String value) {
    if (!TableNames.hasOnlyAllowedCharacters(value)) {
      error(path, value, "Member must satisfy regular expression pattern: " + TableNames.PATTERN);
    }
  }

  private void number(Path path, Shape.Numeric shape, Object value) {
    if (value instanceof Long number) {
      Long min = shape.range().min();
      Long max = shape.range().max();
      if (min != null && number < min) {
        bound(path, value, "Member must have value greater than or equal to " + min);
      }
      if (max != null && number > max) {
        bound(path, value, "Member must have value less than or equal to " + max);
      }
    }
  }

  private void sequence(Path path, Shape.Sequence shape, List<?> list) {
    length(path, shape.length(), list.size(), new ErrorValueFormatter(shape, list));
    elements(path, shape, list);
  }

  private void elements(Path path, Shape.Sequence shape, List<?> list) {
    for (int i = 0; i < list.size(); i++) {
      var element = list.get(i);
      if (element == null) {
        rejectNullInBatch(path, shape.name());
        error(path.then(i + 1).then(MEMBER), null, "Member must not be null");
      } else {
        value(path.then(i + 1).then(MEMBER), shape.element(), element);
      }
    }
  }

  /** A null in a batch's list has its own message. */
  private static void rejectNullInBatch(Path path, String list) {
    if (list.equals("WriteRequests")) {
      throw RequestException.validation(
          "The batch write request list for a table cannot be null or empty");
    }
    if (list.equals("KeyList")) {
      var text = path.toString();
      var table = text.substring("requestItems.".length(), text.lastIndexOf(".member."));
      throw RequestException.validation(
          "The list of keys in RequestItems for BatchGetItem may not contain null or empty values: "
              + table
              + " has one or more empty keys");
    }
  }

  private void dictionary(Path path, Shape.Dictionary shape, Map<?, ?> map) {
    var shown = new ErrorValueFormatter(shape, map);
    length(path, shape.length(), map.size(), shown);
    var key = (Shape.Text) shape.key();
    if (key.name().equals(TableNames.OF_ITEMS)) {
      tableNames(path, shown, map.keySet(), !(shape.value() instanceof Shape.Sequence));
    }
    if (shape.value() instanceof Shape.Sequence list) {
      listLengths(path, shown, list.length(), map.values());
      map.forEach((name, value) -> elements(path.then(name).then(MEMBER), list, (List<?>) value));
    } else {
      map.forEach((name, value) -> value(path.then(name).then(MEMBER), shape.value(), value));
    }
  }

  /** Reports one error for all invalid table names in a map. */
  private void tableNames(
      Path path, ErrorValueFormatter map, Collection<?> names, boolean withAccount) {
    for (var name : names) {
      var fault = faultOfTable((String) name, withAccount);
      if (fault != null) {
        error(path, map, "Map keys must satisfy constraint: " + fault);
        return;
      }
    }
  }

  /**
   * Returns the constraint that a table name or ARN violates as a map key, or null.
   *
   * @param withAccount whether the format of an ARN's account is also checked
   */
  private @Nullable String faultOfTable(String name, boolean withAccount) {
    if (name.startsWith("arn:")) {
      var arn = TABLE_ARN.matcher(name);
      boolean valid =
          arn.matches()
              && acceptsArnIn.test(arn.group(1), arn.group(2))
              && (!withAccount || ACCOUNT.matcher(arn.group(3)).matches());
      return valid
          ? null
          : "[Valid resource name or resource arn must be given. Valid resource arn "
              + TableNames.ARN_FORMAT
              + "]";
    }
    return TableNames.isValid(name)
        ? null
        : "[Member must have length less than or equal to 255, "
            + "Member must have length greater than or equal to 3, "
            + "Member must satisfy regular expression pattern: "
            + TableNames.PATTERN
            + "]";
  }

  /** Reports one error for all lists in a map that are too short or too long. */
  private void listLengths(
      Path path, ErrorValueFormatter map, Shape.Range range, Collection<?> lists) {
    Long min = range.min();
    Long max = range.max();
    if (min == null || max == null) {
      return;
    }
    for (var list : lists) {
      int length = ((List<?>) list).size();
      if (length < min || length > max) {
        error(
            path,
            map,
            "Map value must satisfy constraint: [Member must have length less than or equal to "
                + max
                + ", Member must have length greater than or equal to "
                + min
                + "]");
        return;
      }
    }
  }

  private void length(Path path, Shape.Range range, int length, Object value) {
    Long min = range.min();
    Long max = range.max();
    if (min != null && length < min) {
      lengthError(path, value, "Member must have length greater than or equal to " + min);
    }
    if (max != null && length > max) {
      lengthError(path, value, "Member must have length less than or equal to " + max);
    }
  }

  private void lengthError(Path path, Object value, String constraint) {
    if (value instanceof String) {
      error(path, value, constraint);
    } else {
      bound(path, value, constraint);
    }
  }

  /** Reports a bound that a number, an element count or an empty name violates. */
  private void bound(Path path, Object value, String constraint) {
    note(path, value, constraint, /* ofBounds= */ true);
  }

  private void error(Path path, @Nullable Object value, String constraint) {
    note(path, value, constraint, /* ofBounds= */ false);
  }

  private void note(Path path, @Nullable Object value, String constraint, boolean ofBounds) {
    if (found.isEmpty()) {
      found = new ArrayList<>();
    }
    if (found.size() < ERRORS_MAX) {
      found.add(new Violation(path.toString(), value, quoting, constraint, ofBounds));
    }
  }
}
