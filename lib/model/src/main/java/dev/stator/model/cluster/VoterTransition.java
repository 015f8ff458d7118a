package dev.stator.model.cluster;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The voters that only one half of a Raft group's joint configuration has. Reports list the voters
 * of both halves separately, and the methods take them as {@code kept}.
 */
public record VoterTransition(List<String> joining, List<String> leaving) {
  /** The configuration is not joint, or the report is from a release before 0.5.0. */
  public static final VoterTransition NONE = new VoterTransition(List.of(), List.of());

  public VoterTransition {
    joining = List.copyOf(joining);
    leaving = List.copyOf(leaving);
  }

  /** Shares {@link #NONE}, because the control plane keeps a report of every replica. */
  public static VoterTransition of(List<String> joining, List<String> leaving) {
    return joining.isEmpty() && leaving.isEmpty() ? NONE : new VoterTransition(joining, leaving);
  }

  public boolean isJoint() {
    return !equals(NONE);
  }

  /** Returns the old and the new voters. */
  public List<String> all(List<String> kept) {
    return isJoint() ? Stream.of(kept, leaving, joining).flatMap(List::stream).toList() : kept;
  }

  /** Whether a majority of the old voters and a majority of the new ones match. */
  public boolean hasMajority(List<String> kept, Predicate<String> matches) {
    return Stream.of(leaving, joining)
        .allMatch(others ->
            2 * Stream.concat(kept.stream(), others.stream()).filter(matches).count()
                > kept.size() + others.size());
  }
}
