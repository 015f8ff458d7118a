package dev.stator.storage.vector.graph;

import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * A graph that is being built.
 *
 * <p>Of equal vectors, only the first has ordinary links. Its duplicates form a chain on level 0,
 * which takes one link of each and is added last.
 */
final class HeapGraph implements Graph {
  static final int NONE = -1;
  private static final int[] NO_LINKS = {};

  /** The links by node and level. Null for a node that has not been added. */
  private final int[][][] links;

  private final int[] incoming;
  private final int[] nextDuplicate;
  private final float[] separations;
  private int entryNode = NONE;
  private int shortestNode = NONE;
  private final LinkDistance distance;

  HeapGraph(LinkDistance distance) {
    int size = distance.maxOrd();
    this.distance = distance;
    this.links = new int[size][][];
    this.incoming = new int[size];
    this.nextDuplicate = new int[size];
    this.separations = new float[size];
    Arrays.fill(nextDuplicate, NONE);
  }

  /** Returns the most ordinary links that a node may have. */
  static int capacity(int level) {
    return level == 0 ? LINKS_MAX - 1 : LINKS_MAX / 2;
  }

  boolean contains(int node) {
    return links[node] != null;
  }

  void add(int node, int topLevel, float separation) {
    links[node] = new int[topLevel + 1][];
    Arrays.fill(links[node], NO_LINKS);
    separations[node] = separation;
    if (topLevel >= levels() || (topLevel == levels() - 1 && node < entryNode)) {
      entryNode = node;
    }
    if (shortestNode == NONE || distance.length(node) < distance.length(shortestNode)) {
      shortestNode = node;
    }
  }

  void addDuplicate(int node, int original) {
    links[node] = new int[][] {{original}}; // In a file with one level, node 0 is the entry.
    nextDuplicate[node] = nextDuplicate[original];
    nextDuplicate[original] = node;
  }

  /** Completes the graph. Until then, searches do not see duplicates. */
  void linkDuplicates() {
    for (int node = 0; node < size(); node++) {
      if (nextDuplicate[node] != NONE) {
        link(0, node, nextDuplicate[node]);
      }
    }
  }

  int topLevel(int node) {
    return links[node].length - 1;
  }

  /** Returns a node's links. The caller must not change them. */
  int[] neighbours(int level, int node) {
    return links[node][level];
  }

  void setNeighbours(int level, int node, int[] neighbours) {
    if (level == 0) {
      for (int removed : links[node][0]) {
        incoming[removed]--;
      }
      for (int added : neighbours) {
        incoming[added]++;
      }
    }
    links[node][level] = neighbours;
  }

  /** Adds a link unless it exists. The caller must prune the links if they exceed the capacity. */
  void link(int level, int from, int to) {
    int[] old = links[from][level];
    for (int neighbour : old) {
      if (neighbour == to) {
        return;
      }
    }
    links[from][level] = Arrays.copyOf(old, old.length + 1);
    links[from][level][old.length] = to;
    if (level == 0) {
      incoming[to]++;
    }
  }

  /** Returns the number of links to a node on level 0. */
  int incoming(int node) {
    return incoming[node];
  }

  @Override
  public int size() {
    return links.length;
  }

  @Override
  public int levels() {
    return entryNode == NONE ? 0 : links[entryNode].length;
  }

  @Override
  public int[] nodes(int level) {
    return IntStream.range(0, size()).filter(node -> topLevel(node) >= level).toArray();
  }

  @Override
  public int entryNode() {
    return entryNode;
  }

  @Override
  public int shortestNode() {
    return shortestNode;
  }

  @Override
  public int links(int level, int node, int[] into) {
    int count = links[node][level].length;
    System.arraycopy(links[node][level], 0, into, 0, count);
    return count;
  }

  @Override
  public float separation(int node) {
    return separations[node];
  }
}
