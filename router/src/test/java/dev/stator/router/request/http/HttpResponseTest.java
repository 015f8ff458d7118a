package dev.stator.router.request.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.router.request.http.HttpResponse.Head;
import io.helidon.common.buffers.BufferData;
import io.helidon.common.buffers.DataWriter;
import io.helidon.http.HeaderNames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HttpResponseTest {
  /** The text of each write, with | for a line break and without the date. */
  private final List<String> writes = new ArrayList<>();

  private final HttpResponse response = new HttpResponse(new RecordingWriter(), "ID");

  private final class RecordingWriter implements DataWriter {
    @Override
    public void write(BufferData... buffers) {
      writeNow(buffers);
    }

    @Override
    public void write(BufferData buffer) {
      writeNow(buffer);
    }

    @Override
    public void writeNow(BufferData... buffers) {
      writeNow(BufferData.create(buffers));
    }

    @Override
    public void writeNow(BufferData buffer) {
      var text = new String(buffer.readBytes(), US_ASCII).replace("\r\n", "|");
      writes.add(text.replaceFirst("Date: \\w{3}, \\d+ \\w{3} \\d{4} [\\d:]{8} \\S+?\\|", "Date|"));
    }
  }

  @Test
  void aSmallResponseIsOneWrite() {
    response.send(new Head(200, ResponseWriter.TYPE_JSON, 2, 7), "{}unused".getBytes(US_ASCII));
    assertEquals(
        List.of(
            "HTTP/1.1 200 OK|Server: Stator|Date|Connection: keep-alive|Content-Type: application/json|"
                + "x-amzn-RequestId: ID|x-amz-crc32: 7|Content-Length: 2||{}"),
        writes);
  }

  @Test
  void aHeaderReplacesTheOneWithItsName() {
    response.header(HeaderNames.VARY, "a");
    response.header(HeaderNames.VARY, "b");
    response.closeConnection();
    response.send(new Head(404, null, 5, HttpResponse.NO_CRC));
    assertEquals(
        List.of(
            "HTTP/1.1 404 Not Found|Server: Stator|Date|Connection: close|Vary: b|"
                + "x-amzn-RequestId: ID|Content-Length: 5||"),
        writes);
  }

  @Test
  void aHeaderWithALineBreakIsRefused() {
    assertThrows(
        IllegalArgumentException.class, () -> response.header(HeaderNames.VARY, "a\r\nb: c"));
    assertThrows(IllegalArgumentException.class, () -> ResponseWriter.contentType("a\r\nb: c"));
    assertFalse(response.isStarted());
  }

  @Test
  void aStreamJoinsSmallPiecesAndPassesOnLargeOnes() throws IOException {
    var large = "x".repeat(20_000);
    var out = response.open(new Head(200, null, 20_002, 7));
    assertTrue(response.isStarted());
    out.write('a');
    out.write('b');
    out.write(("-" + large + "-").getBytes(US_ASCII), 1, large.length());
    out.flush();
    assertTrue(writes.getFirst().endsWith("Content-Length: 20002||ab"), writes.getFirst());
    assertEquals(List.of(large), writes.subList(1, writes.size()));
  }
}
