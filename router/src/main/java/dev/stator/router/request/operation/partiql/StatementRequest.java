package dev.stator.router.request.operation.partiql;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.RequestException;
import dev.stator.model.fault.StrictRule;
import dev.stator.model.item.InvalidValue;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.partiql.bind.BoundStatement;
import dev.stator.router.request.partiql.bind.StatementBinder;
import dev.stator.router.request.partiql.syntax.StatementParser;
import dev.stator.router.request.validation.Members;
import dev.stator.router.security.access.ItemAction;
import java.util.ArrayList;
import java.util.List;

/**
 * One statement of a request, parsed and bound.
 *
 * @param members the structure that holds the statement and its options
 */
record StatementRequest(
    Members members, List<Bytes> parameters, BoundStatement statement, boolean explain) {
  /**
   * @throws RequestException if the statement is invalid for any table
   */
  static StatementRequest read(Call call, Members members) {
    var text = members.requiredText("Statement");
    var parsed =
        call.context().isStrict(StrictRule.REFUSALS)
            ? StatementParser.parseStrictly(text)
            : call.services().statements().parse(text);
    var given = members.elements("Parameters");
    var parameters = new ArrayList<Bytes>(given.size());
    for (var parameter : given) {
      if (InvalidValue.TOO_LARGE.equals(parameter)) {
        throw StatementBinder.parametersTooLarge();
      }
      if (parameter instanceof InvalidValue(var message)) {
        throw RequestException.validation(message);
      }
      parameters.add((Bytes) parameter);
    }
    return new StatementRequest(
        members, parameters, StatementBinder.bind(parsed, parameters), parsed.explain());
  }

  /** Reads a statement of a batch or transaction. */
  static StatementRequest readMember(Call call, Members members) {
    var request = read(call, members);
    if (request.explain) {
      throw RequestException.validation("EXPLAIN can only be used in ExecuteStatement.");
    }
    return request;
  }

  static RequestException existsOutsideTransaction() {
    return RequestException.validation(
        "EXISTS can only be used in ExecuteTransaction write requests.");
  }

  /** Returns the table's name or ARN, as the statement gives it. */
  String tableName() {
    return statement.target().table();
  }

  TableRecord table(Call call) {
    var action =
        switch (statement) {
          case BoundStatement.Select _, BoundStatement.Exists _ -> ItemAction.PARTIQL_SELECT;
          case BoundStatement.Insert _ -> ItemAction.PARTIQL_INSERT;
          case BoundStatement.Update _ -> ItemAction.PARTIQL_UPDATE;
          case BoundStatement.Delete _ -> ItemAction.PARTIQL_DELETE;
        };
    return call.table(tableName(), action, statement.target().index());
  }

  boolean isRead() {
    return statement instanceof BoundStatement.Select;
  }

  boolean isInsert() {
    return statement instanceof BoundStatement.Insert;
  }

  boolean returnOldOnFailure() {
    return "ALL_OLD".equals(members.text("ReturnValuesOnConditionCheckFailure"));
  }
}
