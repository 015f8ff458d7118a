package dev.stator.router.request.capacity;

import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.error.ThrottlingReason;
import dev.stator.router.request.table.TableArn;
import java.util.List;

/** Builds DynamoDB's errors for exceeded capacity limits. */
final class ThrottlingErrors {
  private static final String PROVISIONED_TABLE =
      "The level of configured provisioned throughput for the table was exceeded. Consider increasing your provisioning level with the UpdateTable API.";
  private static final String PROVISIONED_INDEX =
      "The level of configured provisioned throughput for one or more global secondary indexes of the table was exceeded. Consider increasing your provisioning level for the under-provisioned global secondary indexes with the UpdateTable API.";
  private static final String ON_DEMAND_MAXIMUM =
      "Throughput exceeds the maximum OnDemandThroughput configured on table or index";
  private static final String ON_DEMAND_TABLE =
      "Throughput exceeds the current capacity of your table or index. DynamoDB is automatically scaling your table or index so please try again shortly. If exceptions persist, check if you have a hot key: https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/bp-partition-key-design.html";
  private static final String ON_DEMAND_INDEX =
      "Throughput exceeds the current capacity for one or more global secondary indexes. DynamoDB is automatically scaling your index so please try again shortly.";

  private static final String ACCOUNT =
      "Throughput exceeds the current throughput limit for your account. Please contact AWS Support at https://aws.amazon.com/support request a limit increase";

  private ThrottlingErrors() {}

  /**
   * @param index the name of a global index, or empty
   */
  static ThrottlingReason reason(
      TableRecord table, String index, boolean write, ThrottlingReason.Limit limit) {
    return new ThrottlingReason(
        !index.isEmpty(),
        write,
        limit,
        TableArn.of(table) + (index.isEmpty() ? "" : "/index/" + index));
  }

  /** The billing mode selects the exception, and the first reason selects its message. */
  static RequestException exception(boolean provisioned, List<ThrottlingReason> reasons) {
    var first = reasons.getFirst();
    boolean backpressure = first.index() && first.write();
    if (provisioned) {
      return new RequestException(
          ErrorCode.PROVISIONED_THROUGHPUT_EXCEEDED,
          backpressure ? PROVISIONED_INDEX : PROVISIONED_TABLE,
          reasons);
    }
    if (first.limit() == ThrottlingReason.Limit.ACCOUNT) {
      return new RequestException(ErrorCode.REQUEST_LIMIT_EXCEEDED, ACCOUNT, reasons);
    }
    if (first.limit() == ThrottlingReason.Limit.MAX_ON_DEMAND) {
      return new RequestException(ErrorCode.THROTTLING, ON_DEMAND_MAXIMUM, reasons);
    }
    return new RequestException(
        ErrorCode.THROTTLING, backpressure ? ON_DEMAND_INDEX : ON_DEMAND_TABLE, reasons);
  }
}
