package dev.stator.chaos.fuzz.growth;

import dev.stator.chaos.fuzz.RandomRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Lists the growing requests of every operation and port. */
public final class GrowingRequests {
  private static final int FUZZER_REQUESTS = 300;
  private static final Pattern TOKEN = Pattern.compile("\\w+|\\\\.|.", Pattern.DOTALL);
  private static final int REPEATED_TOKENS_MAX = 12;

  private GrowingRequests() {}

  public static List<GrowingRequest> all() {
    return Stream.of(
            ApiRequests.all(),
            StoredDataRequests.all(),
            IamRequests.all(),
            ConsoleRequests.all(),
            HttpRequests.all(),
            DaxRequests.all(),
            RpcRequests.all(),
            IntStream.range(0, FUZZER_REQUESTS).mapToObj(GrowingRequests::repetition).toList())
        .flatMap(List::stream)
        .toList();
  }

  /** Returns the requests that create the tables and identities which the others name. */
  public static List<Request> preparation() {
    var stream = ",'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'KEYS_ONLY'}";
    var all = new ArrayList<Request>();
    all.add(table("Stored", ""));
    all.add(table("Fuzzed", ""));
    all.add(table("Settings", stream + ",'DeletionProtectionEnabled':true"));
    all.add(
        table(
            "Vectors",
            """
            ,'VectorIndexes':[{'IndexName':'index0','VectorAttribute':{'AttributeName':'v'},\
            'Dimensions':1,'DistanceFunction':'EUCLIDEAN','Projection':{'ProjectionType':'ALL'}}]\
            """));
    all.add(
        table(
            "Items",
            stream
                + """
                ,'GlobalSecondaryIndexes':[{'IndexName':'index0','Projection':{'ProjectionType':'ALL'},\
                'KeySchema':[{'AttributeName':'p','KeyType':'HASH'}]}]\
                """));
    var item = Json.of("{'TableName':'Items','Item':{'p':{'S':'kept'},'s':{'N':'1'}}}");
    all.add(Request.Api.dynamoDb("PutItem", item));
    all.addAll(IamRequests.preparation());
    return all;
  }

  private static Request table(String name, String members) {
    var json =
        """
        {'TableName':'%s','BillingMode':'PAY_PER_REQUEST','AttributeDefinitions':[\
        {'AttributeName':'p','AttributeType':'S'},{'AttributeName':'s','AttributeType':'N'}],\
        'KeySchema':[{'AttributeName':'p','KeyType':'HASH'},{'AttributeName':'s','KeyType':'RANGE'}]\
        %s}\
        """;
    return Request.Api.dynamoDb("CreateTable", Json.of(json, name, Json.of(members)));
  }

  /** Repeats a few consecutive tokens of one of the fuzzer's requests. */
  private static GrowingRequest repetition(int number) {
    return new GrowingRequest(
        "fuzzer",
        "repetition-" + number,
        GrowingRequest.BYTES_MAX,
        size -> {
          var random = new SplittableRandom(size.seed());
          var request = new RandomRequests(random, "Fuzzed").next();
          var json = request.rest();
          var starts = TOKEN.matcher(json).results().map(token -> token.start()).toList();
          int first = random.nextInt(starts.size() - 1);
          int last = Math.min(starts.size() - 1, first + 1 + random.nextInt(REPEATED_TOKENS_MAX));
          return Request.Api.dynamoDb(
              request.operation(),
              request.begin()
                  + json.substring(0, starts.get(first))
                  + size.repeat(json.substring(starts.get(first), starts.get(last)))
                  + json.substring(starts.get(last)));
        });
  }
}
