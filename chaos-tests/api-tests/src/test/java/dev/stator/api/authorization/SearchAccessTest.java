package dev.stator.api.authorization;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** A policy that limits partition keys or attributes limits vector searches too. */
@Slow
@ExtendWith(SecureServer.Resolver.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SearchAccessTest {
  private static final String ACTION = "dynamodb:SearchVectors";
  private static final String ALLOW_ALL = User.allow("dynamodb:*", "*");

  private final String table;
  private final User user;
  private final Path auditLog;

  SearchAccessTest(SecureServer server) {
    table = server.newTableName();
    user = server.newUser();
    auditLog = server.stator().securityDirectory().resolveSibling("audit/audit.log");
    String index =
        """
        {'IndexName':'%s','VectorAttribute':{'AttributeName':'v'},'Dimensions':1,'DistanceFunction':'EUCLIDEAN',
        'Projection':{'ProjectionType':'%s'},'SearchSchema':[{'AttributeName':'%s','SearchSchemaElementType':'%s'}]}\
        """;
    String indexes =
        String.join(
            ",",
            index.formatted("hashIsKey", "ALL", "p", "HASH"),
            index.formatted("hashIsTitle", "KEYS_ONLY", "title", "HASH"),
            index.formatted("filtered", "KEYS_ONLY", "title", "INLINE_FILTER"));
    var admin = server.admin();
    admin
        .dynamo(
            "CreateTable",
            SecureServer.tableRequest(
                table,
                ",'Tags':[{'Key':'stator:audit-data','Value':'true'}],'VectorIndexes':["
                    + indexes
                    + "]"))
        .ok();
    server.awaitActive(table);
    for (var owner : List.of("mine", "theirs")) {
      String item =
          "{'p':{'S':'%s'},'s':{'N':'1'},'title':{'S':'mine'},'secret':{'S':'x'},'v':{'L':[{'N':'1'}]}}"
              .formatted(owner);
      admin.dynamo("PutItem", "{'TableName':'%s','Item':%s}".formatted(table, item)).ok();
    }
  }

  /** An empty attribute or projection is left out. */
  private Response search(String index, String attribute, String value, String projection) {
    var request =
        new StringBuilder(
            "{'TableName':'%s','IndexName':'%s','TopK':9,'SearchVector':[{'N':'0.123456789'}]"
                .formatted(table, index));
    if (!attribute.isEmpty()) {
      request.append(
          ",'SearchConditionExpression':'%s = :v','ExpressionAttributeValues':{':v':{'S':'%s'}}"
              .formatted(attribute, value));
    }
    if (!projection.isEmpty()) {
      request.append(",'ProjectionExpression':'").append(projection).append("'");
    }
    return user.caller().dynamo("SearchVectors", request + "}");
  }

  private static String statement(String effect, String operator, String key, String values) {
    return "{'Effect':'%s','Action':'dynamodb:*','Resource':'*','Condition':{'%s':{'dynamodb:%s':[%s]}}}"
        .formatted(effect, operator, key, values);
  }

  @Test
  void theResourceIsTheIndex() {
    user.setPolicy(User.allow(ACTION, SecureServer.arn(table)));
    search("filtered", "", "", "").denied(ACTION);

    user.setPolicy(User.allow(ACTION, SecureServer.arn(table) + "/index/filtered"));
    assertEquals(2, search("filtered", "", "", "").ok().json().get("SearchResults").size());
    search("hashIsKey", "p", "mine", "").denied(ACTION);
    search("absent", "", "", "").denied(ACTION);
  }

  @Test
  void allowedAndDeniedSearchesAreAuditedWithoutValues() throws IOException {
    user.setPolicy(User.allow(ACTION, SecureServer.arn(table) + "/index/filtered"));
    search("filtered", "title", "a-filter-value", "").ok();
    search("hashIsTitle", "title", "a-filter-value", "").denied(ACTION);

    Map.of("filtered", "\"data\"", "hashIsTitle", "AccessDenied")
        .forEach((index, outcome) ->
            Await.until(
                "the search of " + index + " is audited",
                () ->
                    Files.readAllLines(auditLog).stream()
                        .anyMatch(line ->
                            Stream.of(user.arn(), "SearchVectors", table, index, outcome)
                                .allMatch(line::contains))));
    String log = Files.readString(auditLog);
    assertFalse(log.contains("0.12345") || log.contains("a-filter-value"));
  }

  @Test
  void leadingKeysAllowOnlyASearchWithinOnePartitionKey() {
    for (var key : List.of("LeadingKeys", "FirstPartitionKeyValues")) {
      for (var policy :
          List.of(
              List.of(statement("Allow", "ForAllValues:StringEquals", key, "'mine'")),
              List.of(statement("Allow", "StringEqualsIfExists", key, "'mine'")),
              List.of(ALLOW_ALL, statement("Deny", "ForAnyValue:StringNotEquals", key, "'mine'")),
              List.of(ALLOW_ALL, statement("Deny", "ForAnyValue:StringEquals", key, "'theirs'")))) {
        user.setPolicy(policy.toArray(String[]::new));

        String own = search("hashIsKey", "p", "mine", "p").ok().body();
        assertTrue(own.contains("mine") && !own.contains("theirs"), own);
        search("hashIsKey", "p", "theirs", "").denied(ACTION);
        search("hashIsTitle", "title", "mine", "").denied(ACTION);
        search("filtered", "", "", "").denied(ACTION);
      }
    }
  }

  @Test
  void attributesCoverResultsScoresAndConditions() {
    for (var policy :
        List.of(
            List.of(statement("Allow", "ForAllValues:StringEquals", "Attributes", "'p','s','v'")),
            List.of(
                ALLOW_ALL,
                statement("Deny", "ForAnyValue:StringEquals", "Attributes", "'secret','title'")))) {
      user.setPolicy(policy.toArray(String[]::new));

      assertFalse(search("hashIsKey", "p", "mine", "p, v").ok().body().contains("secret"));
      search("filtered", "", "", "s").ok();
      search("hashIsKey", "p", "mine", "").denied(ACTION);
      search("hashIsKey", "p", "mine", "secret").denied(ACTION);
      search("filtered", "", "", "").denied(ACTION);
      search("filtered", "title", "mine", "s").denied(ACTION);
    }
    user.setPolicy(statement("Allow", "ForAllValues:StringEquals", "Attributes", "'p','s'"));
    search("filtered", "", "", "s").denied(ACTION);
  }
}
