package dev.stator.client.data.migrate.table;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.stator.model.table.VectorIndex;
import dev.stator.proto.json.JsonMappers;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.CreateTableRequest;

/**
 * The definitions of a table's vector indexes. The AWS SDK in use has no members for them, so
 * interceptors read them from the JSON of DescribeTable and add them to that of CreateTable.
 */
public record VectorIndexes(List<JsonNode> definitions) {
  private static final String MEMBER = "VectorIndexes";

  /** Calls DescribeTable. Indexes that are being deleted are left out. */
  static VectorIndexes describe(DynamoDbClient client, String table) {
    var response = new ResponseCopy();
    client.describeTable(r -> r.tableName(table).overrideConfiguration(with(response)));
    return new VectorIndexes(
        parse(new ByteArrayInputStream(response.body))
            .path("Table")
            .path(MEMBER)
            .valueStream()
            .filter(index -> !index.path("IndexStatus").asText().equals("DELETING"))
            .<JsonNode>map(index -> ((ObjectNode) index).retain(VectorIndex.DEFINITION_MEMBERS))
            .toList());
  }

  public List<String> names() {
    return definitions.stream().map(index -> index.path("IndexName").asText()).toList();
  }

  /** Returns the attributes of all search schemas. */
  public Stream<String> searchAttributes() {
    return definitions.stream()
        .flatMap(index -> index.path("SearchSchema").valueStream())
        .map(element -> element.path("AttributeName").asText());
  }

  /** Returns a request that also creates these indexes. */
  public CreateTableRequest addTo(CreateTableRequest request) {
    return definitions.isEmpty()
        ? request
        : request.toBuilder().overrideConfiguration(with(new RequestAddition(definitions))).build();
  }

  private static Consumer<AwsRequestOverrideConfiguration.Builder> with(
      ExecutionInterceptor interceptor) {
    return request ->
        request.addPlugin(
            client -> client.overrideConfiguration(c -> c.addExecutionInterceptor(interceptor)));
  }

  private static JsonNode parse(InputStream json) {
    try {
      return JsonMappers.standard().readTree(json);
    } catch (IOException e) {
      throw SdkClientException.create("The table's definition is not valid JSON", e);
    }
  }

  private static final class ResponseCopy implements ExecutionInterceptor {
    private byte[] body = new byte[0];

    @Override
    public Optional<InputStream> modifyHttpResponseContent(
        Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
      return context
          .responseBody()
          .map(content -> {
            try (content) {
              body = content.readAllBytes();
              return new ByteArrayInputStream(body);
            } catch (IOException e) {
              throw SdkClientException.create("Cannot read the response: " + e.getMessage(), e);
            }
          });
    }
  }

  /** Runs before the request is signed. */
  private record RequestAddition(List<JsonNode> definitions) implements ExecutionInterceptor {
    @Override
    public Optional<RequestBody> modifyHttpContent(
        Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
      return Optional.of(body(context));
    }

    @Override
    public SdkHttpRequest modifyHttpRequest(
        Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
      long length = body(context).optionalContentLength().orElseThrow();
      return context.httpRequest().toBuilder()
          .putHeader("Content-Length", Long.toString(length))
          .build();
    }

    private RequestBody body(Context.ModifyHttpRequest context) {
      var request =
          (ObjectNode)
              parse(context.requestBody().orElseThrow().contentStreamProvider().newStream());
      request.putArray(MEMBER).addAll(definitions);
      return RequestBody.fromString(request.toString());
    }
  }
}
