package dev.stator.router.request.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.proto.item.StorageCall;
import dev.stator.router.request.operation.TestRouter;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every API with ConsistentRead passes it on to storage. */
class ConsistentReadsTest {
  private final TestRouter router = TestRouter.readingFromAnyReplica().withMusic();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          GetItem | {'TableName':'Music','Key':KEY1,FLAG}
          BatchGetItem | {'RequestItems':{'Music':{'Keys':[KEY1],FLAG}}}
          BatchGetItem | {'RequestItems':{'Music':{'Keys':[KEY1,KEY2],FLAG}}}
          Query | {'TableName':'Music','KeyConditionExpression':'p = :p','ExpressionAttributeValues':{':p':{'S':'a'}},FLAG}
          Scan | {'TableName':'Music',FLAG}
          ExecuteStatement | {'Statement':'SELECT * FROM Music',FLAG}
          ExecuteStatement | {'Statement':'SELECT * FROM Music WHERE p = ?','Parameters':[{'S':'a'}],FLAG}
          ExecuteStatement | {'Statement':'SELECT * FROM Music WHERE p = ? AND s = 1','Parameters':[{'S':'a'}],FLAG}
          BatchExecuteStatement | {'Statements':[{'Statement':'SELECT * FROM Music WHERE p = ? AND s = 1','Parameters':[{'S':'a'}],FLAG}]}
          """)
  void storageCallsHaveTheRequestedConsistency(String operation, String template) {
    Set<Boolean> sent = ConcurrentHashMap.newKeySet();
    router.cluster.script(call -> {
      sent.add(isConsistent(call));
      return null;
    });
    for (boolean consistent : List.of(true, false)) {
      sent.clear();
      String reply =
          router.call(
              operation,
              template
                  .replace("KEY1", "{'p':{'S':'a'},'s':{'N':'1'}}")
                  .replace("KEY2", "{'p':{'S':'a'},'s':{'N':'2'}}")
                  .replace("FLAG", "'ConsistentRead':" + consistent));

      assertTrue(reply.startsWith("{"), reply);
      assertEquals(Set.of(consistent), sent);
    }
  }

  private static boolean isConsistent(StorageCall call) {
    return switch (call) {
      case StorageCall.Get get -> get.consistent();
      case StorageCall.GetMany get -> get.consistent();
      case StorageCall.Range(_, var read, _) -> read.consistent();
      default -> throw new AssertionError("Not a read of items: " + call);
    };
  }
}
