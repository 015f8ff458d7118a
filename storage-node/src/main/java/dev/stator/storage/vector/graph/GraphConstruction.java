package dev.stator.storage.vector.graph;

import dev.stator.storage.vector.distance.Similarity;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.util.IORunnable;
import org.jspecify.annotations.Nullable;

/** Builds and checks the graph of a merged segment. Used by one thread. */
public final class GraphConstruction {
  private final Similarity similarity;
  private final FloatVectorValues vectors;
  private final IORunnable abortCheck;
  private final LinkDistance distance;

  /**
   * @param abortCheck called often, and throws to end the work
   */
  public GraphConstruction(Similarity similarity, FloatVectorValues vectors, IORunnable abortCheck)
      throws IOException {
    this.similarity = similarity;
    this.vectors = vectors;
    this.abortCheck = abortCheck;
    this.distance = new LinkDistance(similarity, vectors, abortCheck);
  }

  /** Builds a graph from scratch. */
  public CheckedGraph build() throws IOException {
    return complete(new HeapGraph(distance), new BitSet(), 0);
  }

  /**
   * Copies a graph, and inserts the other vectors. Returns null if the graph must be built from
   * scratch: it has lost a quarter of its nodes over time, or the copy needs much wider searches.
   *
   * @param ordinals maps each node of the base to its new ordinal, or to -1 if it is deleted
   */
  public @Nullable CheckedGraph extend(CheckedGraph base, IntUnaryOperator ordinals)
      throws IOException {
    int size = base.graph().size();
    int live = (int) IntStream.range(0, size).map(ordinals).filter(node -> node >= 0).count();
    int removed = base.removedNodes() + size - live;
    if (removed * 3L > live) {
      return null;
    }
    var graph = new HeapGraph(distance);
    var damaged = copyLinks(base.graph(), copyNodes(base.graph(), ordinals, graph), graph);
    var result = complete(graph, damaged, removed);
    return result.width() > 2L * base.width() ? null : result;
  }

  /**
   * Returns the new node that takes over each old node's links, or -1. For a deleted node, that is
   * its first remaining duplicate.
   */
  private int[] copyNodes(Graph base, IntUnaryOperator ordinals, HeapGraph graph)
      throws IOException {
    var topLevels = new byte[base.size()];
    for (int level = 1; level < base.levels(); level++) {
      for (int node : base.nodes(level)) {
        topLevels[node]++;
      }
    }
    var duplicates = new BitSet();
    for (int old = 0; old < base.size(); old++) {
      duplicates.set(old, base.separation(old) == 0);
    }
    var successors = new int[base.size()];
    Arrays.fill(successors, HeapGraph.NONE);
    var links = new int[Graph.LINKS_MAX];
    for (int old = 0; old < base.size(); old++) {
      abortCheck.run();
      for (int member = duplicates.get(old) ? HeapGraph.NONE : old; member != HeapGraph.NONE; ) {
        int node = ordinals.applyAsInt(member);
        if (node >= 0 && successors[old] >= 0) {
          graph.addDuplicate(node, successors[old]);
        } else if (node >= 0) {
          graph.add(node, topLevels[old], base.separation(old));
          successors[old] = node;
        }
        var linked = Arrays.stream(links, 0, base.links(0, member, links));
        member = linked.filter(duplicates::get).findAny().orElse(HeapGraph.NONE);
      }
    }
    return successors;
  }

  /** Returns the nodes that have lost a link from or to a deleted node. */
  private BitSet copyLinks(Graph base, int[] successors, HeapGraph graph) throws IOException {
    var damaged = new BitSet();
    var links = new int[Graph.LINKS_MAX];
    for (int level = 0; level < base.levels(); level++) {
      for (int old : base.nodes(level)) {
        abortCheck.run();
        if (base.separation(old) == 0) {
          continue;
        }
        int node = successors[old];
        int count = base.links(level, old, links);
        int kept = 0;
        for (int i = 0; i < count; i++) {
          if (successors[links[i]] >= 0) {
            links[kept++] = successors[links[i]];
          } else if (node >= 0 && base.separation(links[i]) > 0) {
            damaged.set(node);
          }
        }
        if (node >= 0) {
          graph.setNeighbours(level, node, Arrays.copyOf(links, kept));
        } else {
          Arrays.stream(links, 0, kept).forEach(damaged::set);
        }
      }
    }
    return damaged;
  }

  private CheckedGraph complete(HeapGraph graph, BitSet damaged, int removed) throws IOException {
    var linker = new GraphLinker(graph, distance);
    for (int node = damaged.nextSetBit(0); node >= 0; node = damaged.nextSetBit(node + 1)) {
      abortCheck.run();
      linker.repair(node);
    }
    for (int node : linker.shuffledNodes()) {
      abortCheck.run();
      if (!graph.contains(node)) {
        linker.insert(node);
      }
    }
    int width = new GraphCheck(graph, similarity, vectors, abortCheck).width();
    graph.linkDuplicates();
    return new CheckedGraph(graph, width, removed);
  }
}
