package dev.stator.router.request.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.clusterbackup.ReplacedProperty;
import dev.stator.router.request.operation.TestRouter;
import dev.stator.router.request.validation.ApiModel;
import dev.stator.router.security.auth.Principal;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cluster that a restore has replaced refuses writes, and serves reads. */
class ReplacedClusterWritesTest {
  private static final String KEY = "{'p':{'S':'a'},'s':{'N':'1'}}";

  private final TestRouter router = new TestRouter().withMusic();

  @BeforeEach
  void replace() {
    call("PutItem", "'TableName':'Music','Item':KEY");
    router.cluster.setProperty(ReplacedProperty.KEY, ReplacedProperty.VALUE);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          PutItem               | 'TableName':'Music','Item':KEY
          UpdateItem            | 'TableName':'Music','Key':KEY
          DeleteItem            | 'TableName':'Music','Key':KEY
          BatchWriteItem        | 'RequestItems':{'Music':[{'PutRequest':{'Item':KEY}}]}
          TransactWriteItems    | 'TransactItems':[{'Put':{'TableName':'Music','Item':KEY}}]
          ExecuteStatement      | 'Statement':'DELETE FROM Music WHERE BY_KEY
          BatchExecuteStatement | 'Statements':[{'Statement':'DELETE FROM Music WHERE BY_KEY}]
          ExecuteTransaction    | 'TransactStatements':[{'Statement':'DELETE FROM Music WHERE BY_KEY}]
          DeleteTable           | 'TableName':'Music'
          UpdateTable           | 'TableName':'Music','DeletionProtectionEnabled':true
          """)
  void writesAreRefused(String operation, String members) {
    assertRefused(call(operation, members));
  }

  @Test
  void theConsoleCannotReplaceAnItem() {
    var caller = new Principal("000000000000", "key", "us-east-1", "us-east-1");
    String request = "{'TableName':'Music','Key':KEY,'ExpectedItem':KEY}".replace("KEY", KEY);
    assertRefused(router.callConsole(caller, "ReplaceItem", request));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          GetItem               | 'TableName':'Music','Key':KEY
          Scan                  | 'TableName':'Music'
          BatchGetItem          | 'RequestItems':{'Music':{'Keys':[KEY]}}
          BatchExecuteStatement | 'Statements':[{'Statement':'SELECT * FROM Music WHERE BY_KEY}]
          DescribeTable         | 'TableName':'Music'
          """)
  void readsAreServed(String operation, String members) {
    String reply = call(operation, members);
    assertTrue(reply.startsWith("{"), reply);
    assertFalse(reply.contains("Error"), reply);
  }

  @Test
  void everyOtherOperationOfAwsOnlyReads() {
    assertEquals(
        List.of("CancelBulkOperation"),
        new Catalogue(ApiModel.load())
            .entries().stream()
                .filter(entry -> entry.api() != Api.STATOR)
                .filter(entry -> !entry.isData() && !entry.changesTables())
                .map(Catalogue.Entry::name)
                .filter(name -> !name.matches("(Describe|Get|List).*"))
                .toList());
  }

  private String call(String operation, String members) {
    String byKey = "p = ? AND s = ?','Parameters':[{'S':'a'},{'N':'1'}]";
    return router.call(operation, "{" + members.replace("BY_KEY", byKey).replace("KEY", KEY) + "}");
  }

  private static void assertRefused(String reply) {
    assertTrue(reply.matches("400 .*#AccessDeniedException.*stator cluster reinstate.*"), reply);
  }
}
