package dev.stator.router.request.operation;

import dev.stator.expression.Expressions;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.throughput.CapacityShare;
import dev.stator.router.delivery.global.change.GlobalTableServices;
import dev.stator.router.delivery.global.verify.RegionVerifier;
import dev.stator.router.delivery.region.wiring.RegionWiring;
import dev.stator.router.request.cache.FakeInvalidations;
import dev.stator.router.request.cache.ReadCache;
import dev.stator.router.request.capacity.CapacityLimiter;
import dev.stator.router.request.capacity.RouterShares;
import dev.stator.router.request.dispatch.Api;
import dev.stator.router.request.dispatch.ApiRequest;
import dev.stator.router.request.dispatch.OperationRunner;
import dev.stator.router.request.history.TrafficRecorder;
import dev.stator.router.request.partiql.syntax.StatementParser;
import dev.stator.router.request.pipeline.Pipeline;
import dev.stator.router.request.routing.RoutedReplicaStorage;
import dev.stator.router.request.routing.RoutingMetrics;
import dev.stator.router.request.routing.StorageClient;
import dev.stator.router.request.routing.exchange.RoutingLimits;
import dev.stator.router.request.table.ResourcePolicies;
import dev.stator.router.request.table.Tables;
import dev.stator.router.request.validation.ApiModel;
import dev.stator.router.security.access.Authorizer;
import dev.stator.router.security.auth.Authenticator;
import dev.stator.router.security.auth.Principal;
import dev.stator.router.security.auth.RequestOrigin;
import dev.stator.router.security.auth.SignatureV4;
import dev.stator.router.support.admission.RouterAdmission;
import dev.stator.router.support.memory.RequestMemory;
import dev.stator.router.support.property.PropertyStore;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.runtime.security.Security;
import dev.stator.testing.Await;
import io.prometheus.client.CollectorRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Everything of a router but HTTP, over a {@link FakeCluster}. Requests and answers show ' for "
 * for legibility.
 */
public final class TestRouter {
  public static final String AUTHORIZATION =
      "AWS4-HMAC-SHA256 Credential=me/20260101/us-east-1/dynamodb/aws4_request, SignedHeaders=host, Signature=abc";

  public final FakeCluster cluster = new FakeCluster();
  public final CollectorRegistry registry = new CollectorRegistry();
  public final MemoryAccount memory = new MemoryAccount(148 << 20);
  public final OperationRunner runner;
  public final Services services;
  public final Pipeline pipeline;
  public final ReadCache cache;
  public final FakeInvalidations invalidations = new FakeInvalidations();
  public final MemoryAccount cacheMemory = new MemoryAccount(4 << 20);
  public final TrafficRecorder traffic = new TrafficRecorder(64 << 20);
  public long nowMillis = FakeCluster.STREAMS_END_MILLIS;

  /** The cluster properties that policies and property operations see. */
  public ClusterProperties properties = ClusterProperties.EMPTY;

  /** Runs during each write of properties. The write itself always conflicts. */
  public Runnable duringPropertyWrite = () -> {};

  /** The changes of the latest write of properties. */
  public List<PropertyChange> lastPropertyWrite = List.of();

  /** If not null, replaces the writer that always conflicts. */
  public PropertyStore.@Nullable Writer propertyWriter;

  public TestRouter() {
    this(new SignatureV4("000000000000", "us-east-1"));
  }

  public TestRouter(Authenticator authenticator) {
    this(authenticator, RouterAdmission.ofProcess());
  }

  public TestRouter(Authenticator authenticator, RouterAdmission admission) {
    this(authenticator, admission, /* readsFromLeaders= */ true);
  }

  /** Returns a router of a cluster. The others make every read strongly consistent. */
  public static TestRouter readingFromAnyReplica() {
    return new TestRouter(
        new SignatureV4("000000000000", "us-east-1"),
        RouterAdmission.ofProcess(),
        /* readsFromLeaders= */ false);
  }

  private TestRouter(
      Authenticator authenticator, RouterAdmission admission, boolean readsFromLeaders) {
    Supplier<ClusterImage> map = () -> cluster.image().withProperties(properties);
    var storage =
        new StorageClient(
            map,
            cluster,
            new RoutingLimits(Await.TIMEOUT.toMillis(), 1_200, 1, 4, 5, 8_192),
            readsFromLeaders,
            new RoutingMetrics(registry),
            Scheduler.SYSTEM);
    var tables = new Tables(cluster::image);
    var shares =
        new RouterShares(
            (_, _) -> new CapacityShare.Reply(List.of(), 1),
            () -> TimeUnit.MILLISECONDS.toNanos(nowMillis));
    var authorizer =
        new Authorizer(tables, new ResourcePolicies(map), () -> Instant.ofEpochMilli(nowMillis));
    cache =
        new ReadCache(
            map,
            tables,
            invalidations::subscribe,
            cacheMemory,
            traffic,
            () -> TimeUnit.MILLISECONDS.toNanos(nowMillis),
            registry);
    pipeline =
        new Pipeline(
            tables,
            authorizer,
            storage,
            new CapacityLimiter(cluster::image, shares, traffic, registry),
            cache,
            traffic,
            admission,
            timeout -> List.of(),
            registry);
    var properties =
        new PropertyStore(
            map,
            (basis, changes) -> {
              if (propertyWriter != null) {
                return propertyWriter.write(basis, changes);
              }
              lastPropertyWrite = changes;
              duringPropertyWrite.run();
              return false;
            });
    var regions = RegionWiring.create("us-east-1", properties, Security.NONE, registry);
    var globalTables = GlobalTableServices.create(regions, properties, tables.keys(), _ -> true);
    services =
        new Services(
            ApiModel.load(),
            tables,
            cluster,
            properties,
            regions,
            globalTables,
            new RegionVerifier(
                globalTables.records(),
                new RoutedReplicaStorage(storage),
                regions,
                new MemoryAccount(1 << 20),
                Security.NONE),
            authorizer,
            null,
            pipeline,
            new Expressions(new MemoryAccount(1 << 20)),
            new StatementParser(new MemoryAccount(1 << 20)),
            _ -> "127.0.0.1:8000",
            () -> Instant.ofEpochMilli(nowMillis));
    runner = new OperationRunner(services, authenticator, registry);
  }

  /**
   * Runs an operation and returns its answer: the body, preceded by the status when that is not
   * 200.
   */
  public String call(String operation, String json) {
    return call(
        operation, json, Map.of("authorization", AUTHORIZATION, "x-amz-date", "20260101T000000Z"));
  }

  /** The same with an operation of DynamoDB Streams. */
  public String callStreams(String operation, String json) {
    return callTarget("DynamoDBStreams_20120810." + operation, json);
  }

  /** The same with one of Stator's own operations. */
  public String callStator(String operation, String json) {
    return callTarget("Stator." + operation, json);
  }

  private String callTarget(String target, String json) {
    return call(
        target,
        json,
        Map.of(
            "authorization",
            AUTHORIZATION,
            "x-amz-date",
            "20260101T000000Z",
            "x-amz-target",
            target));
  }

  public String call(String operation, String json, Map<String, String> headers) {
    var all = new HashMap<>(headers);
    all.putIfAbsent("x-amz-target", "DynamoDB_20120810." + operation);
    Reply reply;
    try (var request = new RequestMemory(memory, Duration.ZERO)) {
      reply = runner.run(new Request(all, Bytes.utf8(json.replace('\'', '"')), request));
    }
    return text(reply);
  }

  /** Runs one of the web console's own operations. */
  public String callConsole(Principal caller, String operation, String json) {
    var request =
        new Request(Map.of(), Bytes.utf8(json.replace('\'', '"')), RequestMemory.unlimited());
    return text(runner.runAs(caller, Api.CONSOLE, operation, request));
  }

  private static String text(Reply reply) {
    var body = reply.body().toString().replace('"', '\'');
    return reply.httpStatus() == 200 ? body : reply.httpStatus() + " " + body;
  }

  /** Returns a task that runs an operation and ignores its response. */
  Runnable repeated(String operation, String json) {
    var headers =
        Map.of(
            "authorization",
            AUTHORIZATION,
            "x-amz-date",
            "20260101T000000Z",
            "x-amz-target",
            "DynamoDB_20120810." + operation);
    var request =
        new Request(headers, Bytes.utf8(json.replace('\'', '"')), RequestMemory.unlimited());
    return () -> runner.run(request);
  }

  /** Creates a table with partition key p (S) and sort key s (N). */
  public TestRouter withMusic() {
    call(
        "CreateTable",
        "{'TableName':'Music','BillingMode':'PAY_PER_REQUEST','AttributeDefinitions':[{'AttributeName':'p',"
            + "'AttributeType':'S'},{'AttributeName':'s','AttributeType':'N'}],'KeySchema':[{'AttributeName':'p',"
            + "'KeyType':'HASH'},{'AttributeName':'s','KeyType':'RANGE'}]}");
    return this;
  }

  private record Request(Map<String, String> headers, Bytes json, RequestMemory memory)
      implements ApiRequest {
    @Override
    public @Nullable String header(String name) {
      return headers.get(name);
    }

    @Override
    public @Nullable String query(String name) {
      return headers.get("?" + name);
    }

    @Override
    public RequestMemory memory() {
      return memory;
    }

    @Override
    public String method() {
      return "POST";
    }

    @Override
    public String rawPath() {
      return "/";
    }

    @Override
    public String rawQuery() {
      return "";
    }

    @Override
    public List<String> headerValues(String name) {
      return Stream.ofNullable(headers.get(name)).toList();
    }

    @Override
    public RequestOrigin origin() {
      return RequestOrigin.UNKNOWN;
    }

    @Override
    public String requestId() {
      return "REQUEST";
    }

    @Override
    public byte[] wireBody() {
      return body();
    }

    @Override
    public byte[] body() {
      return json.toArray();
    }
  }
}
