package dev.stator.deploy.init;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** The JUnit fixture of docs/develop/testing.md. */
final class StatorNamespace implements BeforeEachCallback, AfterEachCallback {
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private final String key =
      "junit" + ProcessHandle.current().pid() + "t" + Thread.currentThread().threadId();
  private final URI endpoint;
  final DynamoDbClient dynamodb;

  StatorNamespace(String url) {
    endpoint = URI.create(url);
    dynamodb =
        DynamoDbClient.builder()
            .endpointOverride(endpoint)
            .region(Region.US_EAST_1)
            .credentialsProvider(() -> AwsBasicCredentials.create(key, "test"))
            .build();
  }

  void call(String operation, String json) throws Exception {
    var rest = "/20260101/us-east-1/dynamodb/aws4_request, SignedHeaders=host, Signature=0";
    var request =
        HttpRequest.newBuilder(endpoint)
            .header("Content-Type", "application/x-amz-json-1.0")
            .header("X-Amz-Target", "Stator." + operation)
            .header("X-Amz-Date", "20260101T000000Z")
            .header("Authorization", "AWS4-HMAC-SHA256 Credential=" + key + rest)
            .POST(HttpRequest.BodyPublishers.ofString(json));
    var response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
    assertEquals(200, response.statusCode(), response.body());
  }

  void endDelays() throws Exception {
    call("EndDelays", "{}");
  }

  @Override
  public void beforeEach(ExtensionContext context) throws Exception {
    call("ResetNamespace", "{}");
  }

  @Override
  public void afterEach(ExtensionContext context) {
    dynamodb.close();
  }
}
