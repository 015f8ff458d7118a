package dev.stator.storage.vector.graph;

import java.io.IOException;

/** An HNSW graph. Its nodes are the ordinals of a segment's vectors. Used by one thread. */
public interface Graph {
  /** The most links of a node on level 0. The upper levels have half as many. */
  int LINKS_MAX = 32;

  int size();

  int levels() throws IOException;

  /** Returns the nodes of a level in ascending order. */
  int[] nodes(int level) throws IOException;

  /** Returns the first node of the top level. */
  int entryNode() throws IOException;

  /**
   * Returns the node with the shortest vector. Every search compares it, because a zero vector has
   * no direction that links could lead to.
   */
  int shortestNode();

  /** Copies a node's links into an array of {@link #LINKS_MAX}, and returns their number. */
  int links(int level, int node, int[] into) throws IOException;

  /**
   * Returns a node's {@link LinkDistance} to the nearest earlier node of its top level. It is 0 for
   * a duplicate, and small for all but the first of a group of near-duplicates.
   */
  float separation(int node) throws IOException;
}
