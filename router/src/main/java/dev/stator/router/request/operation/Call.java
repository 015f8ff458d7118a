package dev.stator.router.request.operation;

import dev.stator.expression.Expressions;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.fault.StrictRule;
import dev.stator.router.request.lag.StrictDelays;
import dev.stator.router.request.pipeline.RequestContext;
import dev.stator.router.request.plan.Plan;
import dev.stator.router.request.table.TableArn;
import dev.stator.router.request.table.Tables;
import dev.stator.router.request.validation.Members;
import dev.stator.router.security.access.Authorizer;
import dev.stator.router.security.access.ItemAction;
import dev.stator.router.security.auth.Principal;
import dev.stator.router.security.auth.SignedRequest;
import org.jspecify.annotations.Nullable;

/** One JSON request, as its handler sees it. Belongs to the request's thread. */
public record Call(
    Services services, SignedRequest request, Members members, RequestContext context) {
  public Principal principal() {
    return context.principal();
  }

  /** Returns the tables with the statuses that this request sees. */
  public Tables tables() {
    return context.isStrict(StrictRule.TABLE_STATUS) ? delays().tables() : services.tables();
  }

  public StrictDelays delays() {
    return services.pipeline().delays();
  }

  /** Whether a test has ended the caller's delays at or after this time. */
  public boolean delaysEndedSince(long millis) {
    return delays().endedSince(principal().account(), millis);
  }

  public Authorizer authorizer() {
    return services.authorizer();
  }

  public Expressions expressions() {
    return services.expressions();
  }

  /** Returns the current time in milliseconds since 1970. */
  public long nowMillis() {
    return services.clock().millis();
  }

  /** Returns the ARN for the request's TableName. */
  public TableArn tableArn() {
    return TableArn.of(principal(), members.requiredText("TableName"));
  }

  /** Resolves the request's TableName for reading or writing items. */
  public TableRecord table(ItemAction action) {
    return table(members.requiredText("TableName"), action, null);
  }

  /** Resolves one of the tables whose items the request reads or writes. */
  public TableRecord table(String nameOrArn, ItemAction action) {
    return table(nameOrArn, action, null);
  }

  /** Resolves a table whose items the request reads, through an index unless that is null. */
  public TableRecord table(String nameOrArn, ItemAction action, @Nullable String indexName) {
    return services.pipeline().resolve(nameOrArn, action, indexName, context);
  }

  /**
   * Authorizes the operation again, on the record that the handler is about to change.
   *
   * @param streamLabel empty unless the operation names a stream of the table
   */
  public void reauthorize(TableRecord table, String streamLabel) {
    var access = context.access();
    if (access.isEnforced()) {
      authorizer().requireAgain(access, authorizer().resources().ofRecord(table, streamLabel));
    }
  }

  public <R> R execute(Plan<R> plan) {
    return services.pipeline().execute(plan, context);
  }
}
