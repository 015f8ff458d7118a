package dev.stator.replication;

import java.util.Collection;

/** The ways to replace one voter with another (decision 0012). */
public enum VoterReplacement {
  /**
   * One joint configuration replaces the voter, so the group tolerates the loss of both nodes at
   * every step. Safe only if no member runs a release before 0.5.0.
   */
  JOINT,

  /** The new voter joins, and then the old one leaves. In between, the group has an extra voter. */
  ADD_THEN_REMOVE;

  /**
   * Whether a change takes one step. That needs a majority of voters that remain: one of them
   * leads, and Ratis refuses other replacements.
   */
  public <M> boolean isOneStep(Collection<M> voters, Collection<M> wanted) {
    long kept = voters.stream().filter(wanted::contains).count();
    return this == JOINT && kept >= 2 && voters.size() == kept + 1 && wanted.size() == kept + 1;
  }
}
