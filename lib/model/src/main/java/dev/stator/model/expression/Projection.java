package dev.stator.model.expression;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The paths that a projection expression keeps. Immutable. */
public final class Projection {
  private final List<AttributePath> paths;

  /** Built on first use, and then shared by all items of a request. */
  private volatile @Nullable PathTree<Boolean> tree;

  public Projection(List<AttributePath> paths) {
    this.paths = List.copyOf(paths);
  }

  public List<AttributePath> paths() {
    return paths;
  }

  PathTree<Boolean> tree() {
    var built = tree;
    if (built == null) {
      built = new PathTree<>();
      for (var path : paths) {
        built.put(path, true);
      }
      tree = built;
    }
    return built;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Projection that && paths.equals(that.paths);
  }

  @Override
  public int hashCode() {
    return paths.hashCode();
  }

  @Override
  public String toString() {
    return "Projection[paths=" + paths + "]";
  }
}
