package dev.stator.storage.vector.graph;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Inserts nodes into a graph, and chooses their links.
 *
 * <p>HNSW's diversity rule omits a link if a nearer neighbour is closer to the link's target,
 * assuming that a search can continue from that neighbour. This fails for a hub such as the zero
 * vector, which is near to every node but can link to only a few. It also fails for a
 * near-duplicate, which brings a search no closer. Neither replaces a link here, and each node
 * keeps a minimum of outgoing and incoming links.
 */
final class GraphLinker {
  private static final int CANDIDATES = 64;
  private static final int OUTGOING_MIN = 8;
  private static final int INCOMING_MIN = 6;

  /** A node with more incoming links is a hub. */
  private static final int HUB_INCOMING = 2 * Graph.LINKS_MAX;

  /** Pruning leaves room for this many links, so that it is not repeated for each new link. */
  private static final int SPARE_LINKS = 3;

  private static final Comparator<ScoredNode> NEAREST_FIRST =
      (left, right) -> Float.compare(right.score(), left.score());

  private final HeapGraph graph;
  private final LinkDistance distance;
  private final SplittableRandom random;

  /** The result of searching one level for a node's neighbours. */
  private record Found(ScoredNode nearest, List<ScoredNode> distinct) {}

  GraphLinker(HeapGraph graph, LinkDistance distance) {
    this.graph = graph;
    this.distance = distance;
    this.random = new SplittableRandom(graph.size());
  }

  /** Returns the order of insertion. Sorted vectors would get few links between their clusters. */
  int[] shuffledNodes() {
    var nodes = new int[graph.size()];
    for (int node = 0; node < nodes.length; node++) {
      int position = random.nextInt(node + 1);
      nodes[node] = nodes[position];
      nodes[position] = node;
    }
    return nodes;
  }

  void insert(int node) throws IOException {
    // Each level has a sixteenth of the nodes of the one below.
    int topLevel = Integer.numberOfTrailingZeros(random.nextInt()) / 4;
    if (graph.levels() == 0) {
      graph.add(node, topLevel, Float.POSITIVE_INFINITY);
      return;
    }
    var found = search(node, topLevel);
    if (found[0].nearest.distance() == 0) {
      graph.addDuplicate(node, found[0].nearest.node());
      return;
    }
    float separation =
        topLevel < found.length ? found[topLevel].nearest.distance() : Float.POSITIVE_INFINITY;
    graph.add(node, topLevel, separation);
    connect(node, found);
  }

  /** Gives new links to a node that deletions have left with too few. */
  void repair(int node) throws IOException {
    boolean tooFew =
        graph.neighbours(0, node).length < OUTGOING_MIN || graph.incoming(node) < INCOMING_MIN;
    for (int level = 1; level <= graph.topLevel(node); level++) {
      tooFew |= graph.neighbours(level, node).length < OUTGOING_MIN;
    }
    if (tooFew) {
      connect(node, search(node, graph.topLevel(node)));
    }
  }

  private Found[] search(int node, int topLevel) throws IOException {
    distance.from(node);
    var search = new GraphSearch(graph, distance, score -> -score);
    search.descendTo(topLevel);
    var found = new Found[Math.min(topLevel + 1, graph.levels())];
    for (int level = found.length - 1; level >= 0; level--) {
      search.searchLevel(level, CANDIDATES, CANDIDATES);
      found[level] = new Found(search.best().drain().getFirst(), search.distinct().drain());
    }
    return found;
  }

  private void connect(int node, Found[] found) throws IOException {
    for (int level = 0; level < found.length; level++) {
      var candidates = new ArrayList<>(found[level].distinct);
      if (candidates.isEmpty()) {
        candidates.add(found[level].nearest);
      }
      candidates.removeIf(candidate -> candidate.node() == node);
      for (var neighbour : select(candidates, HeapGraph.capacity(level))) {
        link(level, node, neighbour.node());
        link(level, neighbour.node(), node);
      }
      if (level == 0) {
        for (int i = 0; i < candidates.size() && graph.incoming(node) < INCOMING_MIN; i++) {
          link(0, candidates.get(i).node(), node);
        }
      }
    }
  }

  private void link(int level, int from, int to) throws IOException {
    graph.link(level, from, to);
    if (graph.neighbours(level, from).length > HeapGraph.capacity(level)) {
      prune(level, from);
    }
  }

  private void prune(int level, int node) throws IOException {
    int[] neighbours = graph.neighbours(level, node);
    var scores = new float[neighbours.length];
    distance.from(node);
    distance.bulkScore(neighbours, scores, neighbours.length);
    var candidates = new ArrayList<ScoredNode>(neighbours.length);
    var kept = new ArrayList<ScoredNode>(neighbours.length);
    for (int i = 0; i < neighbours.length; i++) {
      boolean needed = level == 0 && graph.incoming(neighbours[i]) <= INCOMING_MIN;
      (needed ? kept : candidates).add(new ScoredNode(neighbours[i], scores[i]));
    }
    kept.sort(Comparator.comparingInt(candidate -> graph.incoming(candidate.node())));
    while (kept.size() > Graph.LINKS_MAX / 2) {
      candidates.add(kept.removeLast());
    }
    candidates.sort(NEAREST_FIRST);
    kept.addAll(select(candidates, HeapGraph.capacity(level) - SPARE_LINKS - kept.size()));
    graph.setNeighbours(level, node, kept.stream().mapToInt(ScoredNode::node).toArray());
  }

  /**
   * Applies the diversity rule. If it selects too few, it is applied again to the rest.
   *
   * @param candidates nearest first
   */
  private List<ScoredNode> select(List<ScoredNode> candidates, int countMax) throws IOException {
    var selected = diverse(candidates, candidates.size());
    while (selected.size() > countMax) {
      // Near-duplicates must not displace the links that lead out of their group.
      float near = GraphSearch.NEAR_RATIO * selected.getLast().distance();
      int nearCount = 0;
      while (selected.get(nearCount).distance() < near) {
        nearCount++;
      }
      selected.remove((nearCount > countMax / 2 ? nearCount : selected.size()) - 1);
    }
    while (selected.size() < Math.min(OUTGOING_MIN, candidates.size())) {
      var rest = new ArrayList<>(candidates);
      rest.removeAll(selected);
      selected.addAll(diverse(rest, OUTGOING_MIN - selected.size()));
    }
    return selected;
  }

  private List<ScoredNode> diverse(List<ScoredNode> candidates, int countMax) throws IOException {
    var selected = new ArrayList<ScoredNode>();
    var replaced = new boolean[candidates.size()];
    for (int i = 0; i < replaced.length && selected.size() < countMax; i++) {
      if (replaced[i]) {
        continue;
      }
      var neighbour = candidates.get(i);
      selected.add(neighbour);
      if (graph.incoming(neighbour.node()) <= HUB_INCOMING) {
        distance.from(neighbour.node());
        for (int j = i + 1; j < replaced.length; j++) {
          var other = candidates.get(j);
          if (!replaced[j] && neighbour.distance() >= GraphSearch.NEAR_RATIO * other.distance()) {
            replaced[j] = distance.to(other.node()) < other.distance();
          }
        }
      }
    }
    return selected;
  }
}
