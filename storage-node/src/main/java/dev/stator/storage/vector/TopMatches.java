package dev.stator.storage.vector;

import dev.stator.model.Bytes;
import dev.stator.model.table.DistanceFunction;
import dev.stator.proto.vector.VectorMatches;
import dev.stator.proto.vector.VectorSearch;
import java.util.ArrayList;
import java.util.List;

/** The best matches of a search so far. Only the first of them keep their items. */
final class TopMatches {
  private final VectorSearch search;
  private final DistanceFunction distance;
  private final List<VectorMatches.Match> matches = new ArrayList<>();

  TopMatches(VectorSearch search, DistanceFunction distance) {
    this.search = search;
    this.distance = distance;
  }

  /** Ignores a key that is among the matches, because a repeated search offers it again. */
  void offer(Bytes key, float score, Bytes item) {
    int position = matches.size();
    while (position > 0 && distance.compare(score, (float) matches.get(position - 1).score()) < 0) {
      position--;
    }
    if (position == search.topK() || contains(key)) {
      return;
    }
    matches.add(position, new VectorMatches.Match(key, score, search.project(item)));
    if (matches.size() > search.topK()) {
      matches.removeLast();
    }
    long bytes = 0;
    for (int i = 0; i < matches.size(); i++) {
      var match = matches.get(i);
      if (match.item() == null || bytes >= search.itemBytesMax()) {
        bytes = search.itemBytesMax();
        matches.set(i, new VectorMatches.Match(match.rowKey(), match.score(), null));
      } else {
        bytes += match.item().length();
      }
    }
  }

  private boolean contains(Bytes key) {
    for (var match : matches) {
      if (match.rowKey().equals(key)) {
        return true;
      }
    }
    return false;
  }

  List<VectorMatches.Match> matches() {
    return matches;
  }
}
