package dev.stator.model.expression;

import dev.stator.model.Bytes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;

/**
 * Finds which of several patterns occur in a text, in time proportional to the sum of all lengths.
 * This is the Aho-Corasick algorithm.
 *
 * <p>Each state of the automaton is a prefix of a pattern. The states that a pattern adds are
 * numbered consecutively, so only a state at which patterns diverge needs a table of transitions.
 * Any other takes ten bytes.
 */
final class SubstringSearch {
  private static final int ROOT = 0;

  /** For each state, the last byte of its prefix. */
  private final byte[] labels;

  /** The states that extend the state with the previous number. */
  private final BitSet extendsPrevious;

  /** For each state, its other transitions by byte, or null. {@link #ROOT} stands for none. */
  private final int[][] branches;

  /** For each state, that of its longest proper suffix. */
  private final int[] suffixes;

  private int states = 1;

  private SubstringSearch(int patternBytes) {
    labels = new byte[patternBytes + 2];
    extendsPrevious = new BitSet(labels.length);
    branches = new int[labels.length][];
    suffixes = new int[labels.length];
  }

  /**
   * Returns the patterns that occur in the text. They are searched in batches of at most the text's
   * length, which bounds the memory.
   */
  static List<Bytes> occurring(Iterable<Bytes> patterns, Bytes text) {
    var found = new ArrayList<Bytes>();
    var batch = new ArrayList<Bytes>();
    int batchBytes = 0;
    for (var pattern : patterns) {
      if (pattern.length() > text.length()) {
        continue;
      }
      if (batchBytes + pattern.length() > text.length()) {
        found.addAll(new SubstringSearch(batchBytes).search(batch, text));
        batch.clear();
        batchBytes = 0;
      }
      batch.add(pattern);
      batchBytes += pattern.length();
    }
    if (!batch.isEmpty()) {
      found.addAll(new SubstringSearch(batchBytes).search(batch, text));
    }
    return found;
  }

  private List<Bytes> search(List<Bytes> patterns, Bytes text) {
    patterns.sort(Comparator.comparingInt(Bytes::length).reversed());
    patterns.forEach(this::add);
    int[] ends = linkSuffixes(patterns);
    var occurs = new boolean[states];
    occurs[ROOT] = true;
    int state = ROOT;
    for (int i = 0; i < text.length(); i++) {
      state = advance(state, text.get(i));
      for (int suffix = state; !occurs[suffix]; suffix = suffixes[suffix]) {
        occurs[suffix] = true;
      }
    }
    var found = new ArrayList<Bytes>();
    for (int i = 0; i < ends.length; i++) {
      if (occurs[ends[i]]) {
        found.add(patterns.get(i));
      }
    }
    return found;
  }

  private void add(Bytes pattern) {
    int state = ROOT;
    for (int i = 0; i < pattern.length(); i++) {
      int next = child(state, pattern.get(i));
      state = next == ROOT ? addChild(state, pattern.get(i)) : next;
    }
  }

  private int addChild(int parent, byte label) {
    int child = states++;
    labels[child] = label;
    if (child == parent + 1) {
      extendsPrevious.set(child);
    } else {
      if (branches[parent] == null) {
        branches[parent] = new int[256];
      }
      branches[parent][label & 0xff] = child;
    }
    return child;
  }

  /**
   * Sets the suffixes, shorter prefixes first. Returns the last state of each pattern.
   *
   * @param patterns sorted by descending length
   */
  private int[] linkSuffixes(List<Bytes> patterns) {
    var reached = new int[patterns.size()];
    for (int depth = 0; depth < patterns.getFirst().length(); depth++) {
      for (int i = 0; i < reached.length && depth < patterns.get(i).length(); i++) {
        byte label = patterns.get(i).get(depth);
        int parent = reached[i];
        reached[i] = child(parent, label);
        suffixes[reached[i]] = parent == ROOT ? ROOT : advance(suffixes[parent], label);
      }
    }
    return reached;
  }

  private int advance(int from, byte label) {
    for (int state = from; ; state = suffixes[state]) {
      int next = child(state, label);
      if (next != ROOT || state == ROOT) {
        return next;
      }
    }
  }

  private int child(int state, byte label) {
    if (labels[state + 1] == label && extendsPrevious.get(state + 1)) {
      return state + 1;
    }
    return branches[state] == null ? ROOT : branches[state][label & 0xff];
  }
}
