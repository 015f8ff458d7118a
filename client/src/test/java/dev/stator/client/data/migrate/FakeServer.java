package dev.stator.client.data.migrate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.InvocationTargetException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.util.SdkAutoConstructList;
import software.amazon.awssdk.core.util.SdkAutoConstructMap;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableResponse;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.GetRecordsRequest;
import software.amazon.awssdk.services.dynamodb.model.ScanRequest;
import software.amazon.awssdk.utils.builder.SdkBuilder;

/**
 * Serves a fake table and its stream on a loopback port, for the real SDK clients. The JDK's HTTP
 * server is not used, because it sets the Date header itself.
 */
final class FakeServer implements AutoCloseable {
  static final Set<String> STREAM_OPERATIONS =
      Set.of("DescribeStream", "GetShardIterator", "GetRecords");

  private static final ObjectMapper JSON =
      JsonMapper.builder().enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_PROPERTIES).build();

  /** The outcome of one request. */
  enum Fault {
    NONE,
    THROTTLED,
    SERVER_ERROR,
    WRONG_CHECKSUM,
    BROKEN_RESPONSE,
    EMPTY_SCAN_PAGE,

    /** An empty page of GetRecords that Stator marks as not the last. */
    MARKED_EMPTY_PAGE
  }

  volatile Function<String, Fault> faultOfOperation = _ -> Fault.NONE;
  volatile String serverName = "Server";

  /** Additional header lines by operation. */
  volatile Function<String, String> headersOfOperation = _ -> "";

  /** The error of the Date header, which a proxy takes from its own clock. */
  volatile Duration dateError = Duration.ZERO;

  volatile List<Map<String, String>> vectorIndexes = List.of();

  /** The access key and the region of each signature, as "KEY REGION". */
  final Set<String> signers = ConcurrentHashMap.newKeySet();

  private final FakeTable table;
  private final ServerSocket listener;

  FakeServer(FakeTable table) throws IOException {
    this.table = table;
    this.listener = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
    Thread.ofVirtual().start(this::accept);
  }

  String url() {
    return "http://127.0.0.1:" + listener.getLocalPort();
  }

  <C, B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>> C connect(B builder) {
    return builder
        .httpClientBuilder(Apache5HttpClient.builder())
        .endpointOverride(URI.create(url()))
        .region(Region.US_EAST_1)
        .credentialsProvider(() -> AwsBasicCredentials.create("test", "test"))
        .overrideConfiguration(c -> c.retryStrategy(AwsRetryStrategy.doNotRetry()))
        .build();
  }

  private void accept() {
    try {
      while (true) {
        var socket = listener.accept();
        Thread.ofVirtual().start(() -> serve(socket));
      }
    } catch (IOException e) {
      // The server was closed.
    }
  }

  private void serve(Socket socket) {
    try (socket) {
      var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
      while (in.readLine() != null) {
        var headers = new HashMap<String, String>();
        for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
          var parts = line.split(": ", 2);
          headers.put(parts[0].toLowerCase(Locale.ROOT), parts[1]);
        }
        var body = new StringBuilder();
        for (int left = Integer.parseInt(headers.get("content-length")); left > 0; left--) {
          body.append((char) in.read());
        }
        String[] scope =
            headers.get("authorization").replaceFirst(".*Credential=", "").split("/", -1);
        signers.add(scope[0] + " " + scope[2]);
        String operation = headers.get("x-amz-target").replaceFirst(".*\\.", "");
        var fault = faultOfOperation.apply(operation);
        byte[] response = respond(operation, body.toString(), fault).getBytes(ISO_8859_1);
        if (fault == Fault.BROKEN_RESPONSE) {
          socket.getOutputStream().write(response, 0, response.length - 2);
          return;
        }
        socket.getOutputStream().write(response);
      }
    } catch (IOException e) {
      // The client has closed the connection.
    }
  }

  private String respond(String operation, String body, Fault fault) throws IOException {
    boolean stream = STREAM_OPERATIONS.contains(operation);
    if (fault == Fault.THROTTLED) {
      return error(400, stream ? "LimitExceededException" : "ThrottlingException");
    }
    if (fault == Fault.SERVER_ERROR) {
      return error(500, "InternalServerError");
    }
    try {
      var type = Class.forName(ScanRequest.class.getPackageName() + "." + operation + "Request");
      var builderType = (Class<?>) type.getMethod("serializableBuilderClass").invoke(null);
      Object request = ((SdkBuilder<?, ?>) JSON.readValue(body, builderType)).build();
      if (fault == Fault.EMPTY_SCAN_PAGE
          && request instanceof ScanRequest scan
          && scan.hasExclusiveStartKey()) {
        return response(200, "", Map.of("LastEvaluatedKey", scan.exclusiveStartKey()));
      }
      if (fault == Fault.MARKED_EMPTY_PAGE && request instanceof GetRecordsRequest read) {
        return response(
            200, "X-Stator-More-Records: 1\r\n", Map.of("NextShardIterator", read.shardIterator()));
      }
      Object service = stream ? table.stream : table;
      String method = Character.toLowerCase(operation.charAt(0)) + operation.substring(1);
      Object result = service.getClass().getMethod(method, type).invoke(service, request);
      if (result instanceof DescribeTableResponse described) {
        var members = new HashMap<Object, Object>((Map<?, ?>) plain(described.table()));
        members.put("VectorIndexes", vectorIndexes);
        result = Map.of("Table", members);
      }
      String checksum = fault == Fault.WRONG_CHECKSUM ? "x-amz-crc32: 1\r\n" : "";
      return response(200, checksum + headersOfOperation.apply(operation), result);
    } catch (InvocationTargetException e) {
      return e.getCause() instanceof DynamoDbException refusal
          ? error(400, refusal.getClass().getSimpleName())
          : error(400, "UnknownOperationException");
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private String error(int status, String code) throws IOException {
    return response(status, "", Map.of("__type", "com.amazonaws.dynamodb.v20120810#" + code));
  }

  private String response(int status, String headers, Object content) throws IOException {
    String body = JSON.writeValueAsString(plain(content));
    String date =
        DateTimeFormatter.RFC_1123_DATE_TIME.format(
            table.stream.now().plus(dateError).atOffset(ZoneOffset.UTC));
    return "HTTP/1.1 %d -\r\nServer: %s\r\nDate: %s\r\nContent-Length: %d\r\n%s\r\n%s"
        .formatted(status, serverName, date, body.length(), headers, body);
  }

  /** Converts the SDK's model to the maps and lists of its JSON. */
  private static Object plain(Object value) {
    var members = new HashMap<Object, Object>();
    switch (value) {
      case SdkPojo pojo -> {
        for (var field : pojo.sdkFields()) {
          Object member = field.getValueOrDefault(pojo);
          if (member != null
              && !(member instanceof SdkAutoConstructList
                  || member instanceof SdkAutoConstructMap)) {
            members.put(field.locationName(), plain(member));
          }
        }
      }
      case Map<?, ?> map -> map.forEach((name, member) -> members.put(name, plain(member)));
      case List<?> list -> {
        return list.stream().map(FakeServer::plain).toList();
      }
      case Instant time -> {
        return time.getEpochSecond();
      }
      default -> {
        return value;
      }
    }
    return members;
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
