package dev.stator.proto.node;

/**
 * Identifies delayed orders from a deposed control plane leader. A node keeps the highest token per
 * partition and refuses lower ones, and those below the latest term that it knows.
 *
 * @param term the Raft term of the control plane's leader, plus the base of the last metadata
 *     restore
 * @param step rises with every order of that leader in that term
 * @param nodeId the node that the order is for; another node, at the same address after a wiped
 *     disk, refuses it
 */
public record FencingToken(long term, long step, String nodeId)
    implements Comparable<FencingToken> {
  /**
   * For a call that does not depend on the leadership of the control plane: that of an operator or
   * a peer. An absent token decodes to this.
   */
  public static final FencingToken NONE = new FencingToken(0, 0, "");

  @Override
  public int compareTo(FencingToken that) {
    int byTerm = Long.compareUnsigned(term, that.term);
    return byTerm != 0 ? byTerm : Long.compareUnsigned(step, that.step);
  }
}
