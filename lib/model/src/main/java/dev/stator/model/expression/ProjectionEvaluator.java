package dev.stator.model.expression;

import dev.stator.model.Bytes;
import dev.stator.model.item.ItemReader;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.item.ValueType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies a projection to an encoded item, in one pass. Enclosing maps and lists keep only the
 * projected elements, and lists are compacted in order. A map or list with no projected element is
 * omitted.
 */
public final class ProjectionEvaluator {
  /** A map or list that the reader is in. One in a list has no name. */
  private record Container(@Nullable Bytes name, boolean map) {}

  private final PathTree<Boolean> tree;
  private final ItemWriter writer = new ItemWriter();

  /** The innermost containers, which are not written until they have a projected element. */
  private final List<Container> unwritten = new ArrayList<>();

  /** Creates an evaluator that one thread can reuse for many items. */
  public ProjectionEvaluator(Projection projection) {
    tree = projection.tree();
  }

  /**
   * The parts of {@code item} that {@code projection} names, as an encoded item that may be empty.
   */
  public static Bytes project(Projection projection, Bytes item) {
    return new ProjectionEvaluator(projection).project(item);
  }

  /** The parts of {@code item} that the projection names, as an encoded item that may be empty. */
  public Bytes project(Bytes item) {
    var reader = new ItemReader(item);
    writer.beginItem();
    copyEntries(reader, reader.enterItem(), tree);
    return writer.endItem().take();
  }

  private void copyEntries(ItemReader reader, int count, PathTree<Boolean> branch) {
    for (int i = 0; i < count; i++) {
      reader.readName();
      var kept = branch.names().isEmpty() ? null : branch.names().get(reader.text());
      if (kept == null) {
        reader.skip();
      } else {
        copy(reader, reader.content(), kept);
      }
    }
  }

  private void copyElements(ItemReader reader, int count, PathTree<Boolean> branch) {
    for (int i = 0; i < count; i++) {
      var kept = branch.at(i);
      if (kept == null) {
        reader.skip();
      } else {
        copy(reader, null, kept);
      }
    }
  }

  /** Copies the part of the next value that {@code branch} selects, if there is one. */
  private void copy(ItemReader reader, @Nullable Bytes name, PathTree<Boolean> branch) {
    if (branch.leaf() != null) {
      beginUnwritten();
      writeName(name).value(reader.readValue());
    } else if (reader.type() == ValueType.M) {
      unwritten.add(new Container(name, true));
      copyEntries(reader, reader.enter(), branch);
      if (!discardUnwritten()) {
        writer.endMap();
      }
    } else if (reader.type() == ValueType.L) {
      unwritten.add(new Container(name, false));
      copyElements(reader, reader.enter(), branch);
      if (!discardUnwritten()) {
        writer.endList();
      }
    } else {
      reader.skip();
    }
  }

  private void beginUnwritten() {
    if (unwritten.isEmpty()) {
      return;
    }
    for (var container : unwritten) {
      writeName(container.name);
      if (container.map) {
        writer.beginMap();
      } else {
        writer.beginList();
      }
    }
    unwritten.clear();
  }

  /** Leaves the innermost container. Returns false if it was written, and so must be ended. */
  private boolean discardUnwritten() {
    if (unwritten.isEmpty()) {
      return false;
    }
    unwritten.removeLast();
    return true;
  }

  private ItemWriter writeName(@Nullable Bytes name) {
    return name == null ? writer : writer.name(name);
  }
}
