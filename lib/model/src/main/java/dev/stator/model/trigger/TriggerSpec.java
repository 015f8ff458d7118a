package dev.stator.model.trigger;

import dev.stator.model.cluster.ClusterImage;

/**
 * A trigger as the operator defines it.
 *
 * @param account twelve digits
 * @param streamLabel identifies the stream to deliver. Later streams of the table are not delivered
 * @param creator the encoded user or role session whose permissions the trigger needs. It is empty
 *     on an open cluster, for the admin certificate, and before {@link #CREATOR_SINCE_VERSION}
 */
public record TriggerSpec(
    String account,
    String region,
    String table,
    String streamLabel,
    TriggerTarget target,
    TriggerOptions options,
    String creator) {
  public static final int CREATOR_SINCE_VERSION = 6;

  /** Creates a trigger to which no policy applies. */
  public TriggerSpec(
      String account,
      String region,
      String table,
      String streamLabel,
      TriggerTarget target,
      TriggerOptions options) {
    this(account, region, table, streamLabel, target, options, "");
  }

  public String tableKey() {
    return ClusterImage.tableKey(account, region, table);
  }

  /** Whether only a router that allows local commands and files can run the trigger. */
  public boolean local() {
    return target.local() || !options.deadLetters().isEmpty();
  }

  public TriggerSpec withTarget(TriggerTarget other) {
    return new TriggerSpec(account, region, table, streamLabel, other, options, creator);
  }

  public TriggerSpec ofStream(String label) {
    return new TriggerSpec(account, region, table, label, target, options, creator);
  }
}
