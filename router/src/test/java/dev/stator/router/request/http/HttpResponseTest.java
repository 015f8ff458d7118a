package dev.stator.router.request.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.router.request.http.HttpResponse.Head;
import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpResponseEncoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HttpResponseTest {
  /** The text of each write, with | for a line break and without the date. */
  private final List<String> writes = new ArrayList<>();

  private final List<Boolean> lastFlags = new ArrayList<>();
  private final EmbeddedChannel channel = new EmbeddedChannel(new HttpResponseEncoder());
  private final HttpResponse response = new HttpResponse(new RecordingOutput(), "ID");

  private final class RecordingOutput implements HttpResponse.Output {
    @Override
    public void send(FullHttpResponse whole) {
      record(whole);
    }

    @Override
    public void write(HttpMessage head, ByteBuf content, boolean last) {
      var part = last ? new DefaultLastHttpContent(content) : content;
      record(head == null ? new Object[] {part} : new Object[] {head, part});
      lastFlags.add(last);
    }

    private void record(Object... messages) {
      channel.writeOutbound(messages);
      var text = new StringBuilder();
      for (ByteBuf part; (part = channel.readOutbound()) != null; part.release()) {
        text.append(part.toString(US_ASCII));
      }
      writes.add(text.toString().replace("\r\n", "|").replaceFirst("Date: [^|]+ GMT", "Date"));
    }
  }

  @Test
  void theDayOfADateHasTwoDigits() {
    assertEquals("Thu, 01 Jan 1970 00:00:00 GMT", HttpResponse.formatDate(0));
    assertEquals("Sat, 10 Jan 1970 00:00:01 GMT", HttpResponse.formatDate(9 * 86_400 + 1));
  }

  @Test
  void aLargeArrayIsOneGatheringWrite() {
    var body = "0123456".repeat(30_000);
    response.send(new Head(200, null, body.length(), 7), (body + "unused").getBytes(US_ASCII));
    assertEquals(1, writes.size());
    assertTrue(writes.getFirst().endsWith("Content-Length: 210000||" + body));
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
    response.header("Vary", "a");
    response.header("Vary", "b");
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
    assertThrows(IllegalArgumentException.class, () -> response.header("Vary", "a\r\nb: c"));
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
    assertEquals(List.of(false, true), lastFlags);
  }
}
