package dev.stator.api.aging;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.api.harness.RawAnswer;
import dev.stator.api.harness.RawClient;
import dev.stator.api.harness.RawRequest;
import dev.stator.api.harness.RawSigner;
import dev.stator.client.support.http.DynamoReply;
import dev.stator.client.support.http.ErrorKind;
import dev.stator.testing.Await;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/**
 * Calls one region's API, and signs with the servers' time, which an SDK client cannot. JSON has `
 * in place of ".
 */
record AgingClient(RawClient raw, AwsCredentials credentials, InstantSource clock) {
  AgingClient with(AwsCredentials other) {
    return new AgingClient(raw, other, clock);
  }

  /** Like {@link #attempt}, but requires success. The body is a format string. */
  JsonNode call(String operation, String body, Object... arguments) {
    var reply = attempt(operation, String.format(body, arguments));
    assertTrue(reply.ok(), () -> operation + ": " + reply);
    return reply.json();
  }

  /** Repeats a DynamoDB request until the answer is final. */
  DynamoReply attempt(String operation, String body) {
    String api = operation.equals("DescribeStream") ? "DynamoDBStreams" : "DynamoDB";
    return sendJson("dynamodb", api + "_20120810." + operation, "1.0", body);
  }

  void callAutoScaling(String operation, String body) {
    sendJson("application-autoscaling", "AnyScaleFrontendService." + operation, "1.1", body)
        .require(operation);
  }

  /**
   * Calls IAM or STS, and returns the XML.
   *
   * @param action such as iam:CreateUser
   * @param parameters each NAME=VALUE
   */
  String query(String action, String... parameters) {
    var parts = action.split(":", 2);
    var form = new StringBuilder("Action=" + parts[1]);
    form.append("&Version=").append(parts[0].equals("iam") ? "2010-05-08" : "2011-06-15");
    for (String parameter : parameters) {
      var pair = parameter.replace('`', '"').split("=", 2);
      form.append('&').append(pair[0]).append('=');
      form.append(URLEncoder.encode(pair[1], StandardCharsets.UTF_8));
    }
    var request =
        raw.request("", form.toString())
            .without("X-Amz-Target")
            .with("Content-Type", "application/x-www-form-urlencoded");
    var answers = send(action, parts[0], request);
    String text = answers.getLast().text();
    // IAM does not recognize a retry, and an earlier attempt may have been applied.
    boolean applied =
        answers.size() > 1 && text.matches("(?s).*(EntityAlreadyExists|NoSuchEntity).*");
    assertTrue(answers.getLast().status() == 200 || applied, action + ": " + text);
    return text;
  }

  private DynamoReply sendJson(String service, String target, String jsonVersion, String body) {
    var request =
        raw.request(target, body.replace('`', '"'))
            .with("Content-Type", "application/x-amz-json-" + jsonVersion)
            .with("X-Amz-Target", target);
    var answer = send(target, service, request).getLast();
    return new DynamoReply(answer.status(), answer.text());
  }

  /** Returns the answer to each attempt. */
  private List<RawAnswer> send(String description, String service, RawRequest request) {
    var signer = new RawSigner(raw.endpoint(), raw.region(), () -> credentials);
    var identified = request.with("amz-sdk-invocation-id", UUID.randomUUID().toString());
    var answers = new ArrayList<RawAnswer>();
    Await.until(
        description + " is answered",
        () -> {
          var answer = raw.send(signer.sign(identified, service, clock.withZone(ZoneOffset.UTC)));
          answers.add(answer);
          return answer.status() == 200
              || ErrorKind.of(answer.status(), answer.text()) != ErrorKind.RETRYABLE;
        });
    return answers;
  }
}
