package dev.stator.proto.cluster;

import dev.stator.model.cluster.TableRecord;
import dev.stator.proto.wire.IndexBuildMessage;

/**
 * The progress of an index build.
 *
 * @param itemsDone the number of the table's items that were indexed or need no index row
 * @param itemsAbout the approximate number of items in the table, or 0 for a vector index
 * @param millisLeft the remaining time at the rate so far, or {@link #UNKNOWN}
 * @param waitsFor why a partition makes no progress, or empty
 */
public record IndexBuild(
    String account,
    String region,
    String table,
    String index,
    long itemsDone,
    long itemsAbout,
    long millisLeft,
    String waitsFor) {
  public static final long UNKNOWN = -1;

  public boolean isOf(TableRecord record) {
    return account.equals(record.account())
        && region.equals(record.region())
        && table.equals(record.name());
  }

  public IndexBuildMessage encode() {
    var message =
        IndexBuildMessage.newBuilder()
            .setAccount(account)
            .setRegion(region)
            .setTable(table)
            .setIndex(index)
            .setItemsDone(itemsDone)
            .setItemsAbout(itemsAbout)
            .setWaitsFor(waitsFor);
    if (millisLeft != UNKNOWN) {
      message.setMillisLeft(millisLeft);
    }
    return message.build();
  }

  public static IndexBuild decode(IndexBuildMessage message) {
    return new IndexBuild(
        message.getAccount(),
        message.getRegion(),
        message.getTable(),
        message.getIndex(),
        message.getItemsDone(),
        message.getItemsAbout(),
        message.hasMillisLeft() ? message.getMillisLeft() : UNKNOWN,
        message.getWaitsFor());
  }
}
