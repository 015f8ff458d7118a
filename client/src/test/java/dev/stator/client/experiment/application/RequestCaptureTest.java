package dev.stator.client.experiment.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestCaptureTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          PutItem | {"Item":{"TableName":{"S":"x"}},"TableName":"a"} | WRITE [a]
          Query | {"TableName":"arn:aws:dynamodb:us-east-1:1:table/a"} | READ [a]
          BatchGetItem | {"RequestItems":{"b":{"Keys":[]},"Put":{}}} | READ [Put, b]
          TransactWriteItems | {"TransactItems":[{"Put":{"TableName":"b"}},{"Delete":{"TableName":"a"}}]} | WRITE [a, b]
          ExecuteStatement | {"Statement":"/* update x */ select \\"from\\" from \\"a.b\\".i"} | READ [a.b]
          ExecuteTransaction | {"TransactStatements":[{"Statement":"EXISTS(SELECT * FROM a)"},{"Statement":"delete from b"}]} | WRITE [a, b]
          BatchWriteItem | {"RequestItems":{"a":[{"PutRe | WRITE [?, a]
          ListTables | {} | OTHER []
          """)
  void findsTheTablesAndTheAccess(String operation, String body, String expected)
      throws IOException {
    byte[] plain = body.getBytes(StandardCharsets.UTF_8);
    var compressed = new ByteArrayOutputStream();
    try (var gzip = new GZIPOutputStream(compressed)) {
      gzip.write(plain);
    }
    assertEquals(expected, classify(operation, plain));
    assertEquals(expected, classify(operation, compressed.toByteArray()));
  }

  private static String classify(String operation, byte[] body) {
    var capture = new RequestCapture();
    String head =
        "POST / HTTP/1.1\r\nX-Amz-Target: DynamoDB_20120810."
            + operation
            + "\r\nContent-Length: "
            + body.length
            + "\r\n\r\n";
    for (byte next : head.getBytes(StandardCharsets.UTF_8)) {
      assertFalse(capture.feed(new byte[] {next}, 1));
    }
    assertTrue(capture.feed(body, body.length));
    var call = capture.attempt().call();
    assertEquals(operation, call.operation());
    return call.access() + " " + call.tables();
  }
}
