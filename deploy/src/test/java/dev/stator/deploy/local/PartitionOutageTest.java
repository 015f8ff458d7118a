package dev.stator.deploy.local;

import static dev.stator.deploy.local.TcpCluster.increment;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.key.Keyspace;
import dev.stator.model.transaction.TransactionId;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A partition without a majority does not block items that share no transaction with it. */
@Slow
class PartitionOutageTest {
  @TempDir Path data;

  @Test
  void aTransactionWhoseTokenIsUnavailableLeavesItsItemsWritable() throws Exception {
    try (var cluster = new TcpCluster(data, LocalConfig.onFreePort(1, /* durable= */ false))) {
      cluster.call(
          "CreateTable",
          """
          {'TableName':'Items','BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'id','KeyType':'HASH'}],
           'AttributeDefinitions':[{'AttributeName':'id','AttributeType':'S'}]}
          """);
      cluster.awaitActive("Items");
      // The partition above or below the table's slice has tokens, but none of its items.
      int tableId = cluster.table().schema().tableId();
      var middle = Bytes.ofHex("%08x%02x8000000000000000".formatted(tableId, Keyspace.KIND_BASE));
      boolean above = tableId > 0;
      var boundary = Keyspace.tableStart(above ? tableId + 1 : tableId);
      split(cluster, middle);
      split(cluster, boundary);
      long lost = partitionOf(cluster, Bytes.ofHex(above ? "fe00" : "0100")).partitionId();
      String left = find(id -> cluster.rowKey(id).compareTo(middle) < 0);
      String right = find(id -> cluster.rowKey(id).compareTo(middle) >= 0);
      String request =
          "{'ClientRequestToken':'%%s','TransactItems':[{'Update':%s},{'Update':%s}]}"
              .formatted(increment(left), increment(right));
      String lostToken = find(token -> partitionOfToken(cluster, token) == lost);
      String otherToken = find(token -> partitionOfToken(cluster, token) != lost);

      cluster.stopNodes(
          Set.of(moveToNewNode(cluster, lost, "n1", "D"), moveToNewNode(cluster, lost, "n2", "E")));
      String reply = cluster.attempt("TransactWriteItems", request.formatted(lostToken));
      assertTrue(reply.contains("#InternalServerError"), reply);

      Await.until(
          "the items are writable",
          () -> cluster.attempt("TransactWriteItems", request.formatted(otherToken)).equals("{}"));
      cluster.assertCounter("Items", left, 1);
      cluster.assertCounter("Items", right, 1);
    }
  }

  private static void split(TcpCluster cluster, Bytes at) {
    var partition = partitionOf(cluster, at);
    if (!partition.start().equals(at)) {
      cluster.run(new JobSpec.Split(partition.partitionId(), at, 0));
    }
  }

  /** Moves a replica to a new node, which holds nothing else. */
  private static String moveToNewNode(
      TcpCluster cluster, long partitionId, String from, String zone) throws Exception {
    String to = cluster.startNode(zone);
    Await.until(to + " reports", () -> cluster.admin.snapshot().reports().containsKey(to));
    cluster.run(new JobSpec.Move(partitionId, from, to));
    return to;
  }

  private static String find(Predicate<String> test) {
    return Stream.iterate(0, n -> n + 1).map(n -> "n" + n).filter(test).findFirst().orElseThrow();
  }

  private static long partitionOfToken(TcpCluster cluster, String token) {
    var table = cluster.table();
    return partitionOf(cluster, TransactionId.ledgerKey(table.account(), table.region(), token))
        .partitionId();
  }

  private static PartitionRecord partitionOf(TcpCluster cluster, Bytes key) {
    return cluster.member.image().partitionOf(key);
  }
}
