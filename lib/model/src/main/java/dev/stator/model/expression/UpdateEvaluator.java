package dev.stator.model.expression;

import dev.stator.model.Bytes;
import dev.stator.model.capacity.Limits;
import dev.stator.model.error.RequestException;
import dev.stator.model.expression.UpdateExpression.Action;
import dev.stator.model.expression.UpdateExpression.Form;
import dev.stator.model.expression.UpdateExpression.Value;
import dev.stator.model.item.DecimalNumber;
import dev.stator.model.item.ItemEdits;
import dev.stator.model.item.ItemReader;
import dev.stator.model.item.Items;
import dev.stator.model.item.ValueType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies updates to encoded items.
 *
 * <p>Two steps keep the actions independent of each other. First, each action is evaluated against
 * the original item, including its list positions, and yields an effect: a new value or a removal.
 * Then one pass copies the item and applies the effects. New attributes follow the existing ones.
 * Values for positions past the end of a list are appended in the order of their positions.
 */
public final class UpdateEvaluator {
  private static final String INVALID_PATH =
      "The document path provided in the update expression is invalid for update";
  private static final String NO_SUCH_ATTRIBUTE =
      "The provided expression refers to an attribute that does not exist in the item";

  /**
   * No legal item takes this many encoded bytes. An update can copy one attribute hundreds of
   * times, so it is rejected as soon as its new values exceed this, before they are built.
   */
  private static final long NEW_BYTES_MAX = 8L * Limits.ITEM_BYTES_MAX;

  private final Bytes item;
  private final Paths paths;
  private final Form form;
  private long newBytes;

  private UpdateEvaluator(Bytes item, Form form) {
    this.item = item;
    this.paths = new Paths(item);
    this.form = form;
  }

  /**
   * Returns the result of applying {@code update} to {@code item}. The caller checks the size and
   * nesting of the result; only a result that is far too large is rejected here.
   *
   * @throws RequestException with DynamoDB's message if the update is invalid for this item
   */
  public static Bytes apply(UpdateExpression update, Bytes item) {
    return new UpdateEvaluator(item, update.form()).apply(update);
  }

  private Bytes apply(UpdateExpression update) {
    var effects = new PathTree<Effect>();
    for (var action : update.actions()) {
      effects.put(action.path(), effectOf(action));
    }
    for (var action : update.actions()) {
      checkPath(action.path());
    }
    if (newBytes > NEW_BYTES_MAX) {
      throw tooLarge();
    }
    return UpdateWriter.write(item, effects);
  }

  /** Returns the error for an update whose result exceeds the item size limit. */
  public static RequestException tooLarge() {
    return RequestException.validation("Item size to update has exceeded the maximum allowed size");
  }

  /** The new value at a path, or null to remove it. */
  record Effect(@Nullable Bytes value) {
    static final Effect GONE = new Effect(null);
  }

  private Effect effectOf(Action action) {
    return switch (action) {
      case Action.Set(var path, var value) -> assignment(partsOf(value));
      case Action.Remove(var path) -> Effect.GONE;
      case Action.Add(var path, var value) -> new Effect(sum(paths.find(path), value));
      case Action.Delete(var path, var value) -> new Effect(difference(paths.find(path), value));
    };
  }

  private Bytes sum(@Nullable Bytes old, Bytes added) {
    if (old == null) {
      return added;
    }
    if (old.get(0) != added.get(0)) {
      throw wrongType();
    }
    return switch (Items.type(old)) {
      case N -> numberOf(old).plus(numberOf(added)).toValue();
      case SS, NS, BS -> ItemEdits.union(old, added);
      case L -> {
        if (form != Form.ATTRIBUTE_UPDATES) {
          throw wrongType();
        }
        yield ItemEdits.concatenate(List.of(old, added));
      }
      case S, B, BOOL, NULL, M -> throw wrongType();
    };
  }

  private RequestException wrongType() {
    return RequestException.validation(
        switch (form) {
          case EXPRESSION -> "An operand in the update expression has an incorrect data type";
          case ATTRIBUTE_UPDATES -> "Type mismatch for attribute to update";
        });
  }

  private @Nullable Bytes difference(@Nullable Bytes old, Bytes removed) {
    if (old == null) {
      return null;
    }
    if (old.get(0) != removed.get(0) || !Items.type(old).isSet()) {
      throw wrongType();
    }
    return ItemEdits.minus(old, removed);
  }

  /** Builds nothing once the update is too large, but lets later actions report their errors. */
  private Effect assignment(List<Bytes> parts) {
    for (var part : parts) {
      newBytes += part.length();
    }
    if (newBytes > NEW_BYTES_MAX) {
      return Effect.GONE;
    }
    return new Effect(parts.size() == 1 ? parts.getFirst() : ItemEdits.concatenate(parts));
  }

  /** Returns the value, or the lists whose concatenation it is. */
  private List<Bytes> partsOf(Value value) {
    return switch (value) {
      case Value.Attribute(var path) -> List.of(required(paths.find(path)));
      case Value.Literal(var literal) -> List.of(literal);
      case Value.Plus(var left, var right) -> List.of(operand(left).plus(operand(right)).toValue());
      case Value.Minus(var left, var right) ->
          List.of(operand(left).minus(operand(right)).toValue());
      case Value.IfNotExists(var path, var otherwise) -> {
        var other = partsOf(otherwise); // always evaluated: its paths must exist
        var present = paths.find(path);
        yield present == null ? other : List.of(present);
      }
      case Value.ListAppend(var head, var tail) -> {
        var lists = new ArrayList<>(listsOf(head));
        lists.addAll(listsOf(tail));
        yield lists;
      }
    };
  }

  private DecimalNumber operand(Value value) {
    return numberOf(partsOf(value).getFirst());
  }

  private List<Bytes> listsOf(Value value) {
    var parts = partsOf(value);
    if (Items.type(parts.getFirst()) != ValueType.L) {
      throw wrongType();
    }
    return parts;
  }

  private static Bytes required(@Nullable Bytes value) {
    if (value == null) {
      throw RequestException.validation(NO_SUCH_ATTRIBUTE);
    }
    return value;
  }

  private DecimalNumber numberOf(Bytes value) {
    if (Items.type(value) != ValueType.N) {
      throw wrongType();
    }
    var reader = new ItemReader(value);
    reader.readScalar();
    return reader.number();
  }

  /** Checks that the path's parent exists, and that its type matches the last step. */
  private void checkPath(AttributePath path) {
    if (path.steps().size() == 1) {
      return;
    }
    var parent = paths.findParent(path);
    var fitting =
        switch (path.steps().getLast()) {
          case AttributePath.Name name -> ValueType.M;
          case AttributePath.Index index -> ValueType.L;
        };
    if (parent == null || Items.type(parent) != fitting) {
      throw RequestException.validation(INVALID_PATH);
    }
  }
}
