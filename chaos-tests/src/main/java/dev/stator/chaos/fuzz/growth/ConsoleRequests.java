package dev.stator.chaos.fuzz.growth;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.proto.json.JsonMappers;
import dev.stator.router.console.endpoint.ConsoleInput;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/** Grows every member of the console's calls. */
final class ConsoleRequests {
  private static final int BYTES_MAX = ConsoleInput.BYTES_MAX - 2_000;

  /**
   * Each line has calls and their members. Jobs name absent partitions and nodes, and triggers a
   * table without a stream.
   */
  private static final String CALLS =
      """
      session,sign-out,backups/cluster,backups/counts,schedules/list {}
      cluster/summary,cluster/nodes,cluster/jobs,cluster/balancer,lab/status {}
      sign-in {'accessKeyId':'absent','secretAccessKey':'a','sessionToken':'a'}
      advisor/report {'table':'Items','scale':1,'fromMillis':1,'toMillis':2}
      archives/list,replicas/list,tables/cache,tables/jobs,triggers/list {'table':'Settings'}
      tables/list {'search':'a','limit':1}
      tables/named {}
      policies/check {'document':'{}','trust':false}
      schedules/preview,schedules/add,schedules/change {'name':'a','cluster':false,\
      'tables':['Settings'],'keepCount':1,'keepMillis':86400000,'daily':'01:00','revision':'a',\
      'confirmation':'a'}
      schedules/runs,schedules/remove {'name':'a','everyMillis':1,'confirmation':'a'}
      cluster/partitions {'search':'a','node':'a','sort':'id','descending':true,'problems':false,\
      'page':1,'pageSize':1}
      cluster/partition,cluster/job {'partition':999999,'job':999999}
      cluster/split,cluster/move,cluster/transfer,cluster/drain,cluster/undrain {'at':'00',\
      'partition':999999,'from':'a','to':'b','node':'a','suggested':false,'acceptZoneRisk':false}
      history/series,history/table,history/node,history/heat,history/range {'table':'Items',\
      'index':'index0','metric':'a','node':'a','id':1,'seconds':60,'rows':8,'from':0,'to':1,\
      'startMillis':1,'endMillis':2}
      history/events {'search':'a','category':'a','problems':false,'page':1,'pageSize':1}
      slow-requests/list {'table':'Items','requestId':'a','limit':1}
      triggers/add {'table':'Stored','url':'@URL@','authorization':'a','filters':['{}'],\
      'batchSize':1,'batchWindowSeconds':1,'timeoutSeconds':1,'bisect':false,'fromStart':false,\
      'reportFailures':false}
      triggers/pause,triggers/resume,triggers/remove {'table':'Settings','trigger':999999}
      lab/start-load,lab/stop-load,lab/control,lab/start-io-fault,lab/end-io-fault,lab/add-node \
      {'zone':'a'}
      aws/dynamodb/DescribeTable {'TableName':'Items'}
      aws/iam/GetUser {'UserName':'sample'}
      """;

  private ConsoleRequests() {}

  static List<GrowingRequest> all() {
    var all = new ArrayList<GrowingRequest>();
    for (var line : CALLS.lines().toList()) {
      var parts = line.split(" ", 2);
      var growths = growths(parse(Json.of(parts[1])));
      for (var call : parts[0].split(",")) {
        for (var growth : growths) {
          all.add(
              growth
                  .upTo(BYTES_MAX)
                  .in("console:" + call, json -> new Request.Console(call, json)));
        }
      }
    }
    return all;
  }

  private static List<Growth> growths(JsonNode sample) {
    var growths = new ArrayList<Growth>();
    for (var member : sample.properties()) {
      var name = member.getKey();
      for (var value : values(name, member.getValue())) {
        growths.add(value.prefixed(name + ":").map(json -> with(sample, name, json)));
      }
    }
    for (var entries : JsonGrowths.entries("", Json.quote("a"))) {
      growths.add(entries.prefixed("unknown:").map(json -> "{" + json + "}"));
    }
    return growths;
  }

  private static List<Growth> values(String name, JsonNode sample) {
    if (sample.isArray()) {
      var growths = new ArrayList<>(JsonGrowths.lists(i -> Json.quote("a" + i)));
      values(name, sample.get(0)).forEach(each -> growths.add(each.map(json -> "[" + json + "]")));
      return growths;
    }
    return sample.isTextual()
        ? ApiRequests.texts(name, sample.asText())
        : List.of(sample.isNumber() ? JsonGrowths.number() : JsonGrowths.wrongType());
  }

  private static String with(JsonNode sample, String name, String json) {
    var members = new LinkedHashMap<String, String>();
    sample.properties().forEach(each -> members.put(each.getKey(), each.getValue().toString()));
    members.put(name, json);
    return Json.object(members);
  }

  private static JsonNode parse(String json) {
    try {
      return JsonMappers.standard().readTree(json);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }
}
