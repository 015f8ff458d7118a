package dev.stator.router.console.session;

import dev.stator.router.security.identity.entity.Fields;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of one user or role that were signed out. This is a stored format.
 *
 * @param upTo this session ID and all lower ones have ended
 * @param ended further IDs, in ascending order
 */
record SignOuts(long upTo, List<Long> ended) {
  static SignOuts decode(@Nullable String json) {
    if (json == null) {
      return new SignOuts(0, List.of());
    }
    var fields = Fields.decode(json);
    return new SignOuts(
        Long.parseLong(fields.text("upTo")),
        fields.words("ended").stream().map(Long::valueOf).toList());
  }

  String encode() {
    var ids = ended.stream().map(String::valueOf).toList();
    return new Fields().put("upTo", upTo).put("ended", ids).encode();
  }

  boolean contains(long id) {
    return id <= upTo || ended.contains(id);
  }

  long highest() {
    return ended.isEmpty() ? upTo : ended.getLast();
  }

  /** Adds a session. Beyond {@code countMax}, the oldest ID and all lower ones count as ended. */
  SignOuts with(long id, int countMax) {
    var ids = new TreeSet<>(ended);
    ids.add(id);
    long bound = ids.size() > countMax ? ids.removeFirst() : upTo;
    return new SignOuts(bound, List.copyOf(ids));
  }
}
