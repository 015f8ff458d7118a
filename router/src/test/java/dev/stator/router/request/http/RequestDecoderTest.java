package dev.stator.router.request.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The framing rules of RFC 9112. In the inputs, ~ is CRLF, and LONG is 70,000 characters. */
class RequestDecoderTest {
  private static final String POST = "POST / HTTP/1.1~Host: a~";
  private static final String CHUNKED = POST + "Transfer-Encoding: chunked~~";
  private static final List<Integer> READ_SIZES = List.of(1, 7, 1 << 20);

  private static Reader reader(String input, int readBytes) {
    var text = input.replace("~", "\r\n").replace("LONG", "x".repeat(70_000));
    int limit = text.length() > 10_000 ? Math.max(readBytes, 1_000) : readBytes;
    return new Reader(Unpooled.wrappedBuffer(text.getBytes(ISO_8859_1)), limit);
  }

  /** Reads requests as a connection does, with the event loop's work on the caller's thread. */
  private static final class Reader implements RequestDecoder.Receiver {
    private final ByteBuf input;
    private final int readBytes;
    private RequestDecoder decoder = new RequestDecoder(this);
    private final EmbeddedChannel channel = new EmbeddedChannel(decoder);
    private RequestDecoder.Head head;
    private RequestBody body;
    private IOException failure;
    private boolean ended;
    private int headBytes;

    Reader(ByteBuf input, int readBytes) {
      this.input = input;
      this.readBytes = readBytes;
    }

    RequestDecoder.Head readHead() throws IOException {
      head = null;
      body = null;
      receiveWhile(() -> head == null);
      if (head == null && failure instanceof MalformedRequestException) {
        throw failure;
      }
      return head;
    }

    int readBody(byte[] bytes, int offset, int length) throws IOException {
      return body.read(bytes, offset, length, () -> receiveWhile(this::wantsInput));
    }

    boolean isInBody() {
      return !body.isComplete();
    }

    private void receiveWhile(BooleanSupplier condition) {
      decoder = decoder.resume(channel.pipeline());
      while (failure == null && condition.getAsBoolean()) {
        if (input.isReadable()) {
          channel.writeInbound(input.readBytes(Math.min(readBytes, input.readableBytes())));
        } else {
          ended = true;
          decoder = decoder.resume(channel.pipeline());
        }
      }
    }

    @Override
    public boolean wantsInput() {
      return body == null || body.wantsInput();
    }

    @Override
    public boolean hasInputEnded() {
      return ended;
    }

    @Override
    public void onHeadBytes(int count) {
      headBytes += count;
    }

    @Override
    public void onHead(RequestDecoder.Head next) {
      head = next;
      body = new RequestBody(next.contentLength());
    }

    @Override
    public void onContent(ByteBuf content, boolean last) {
      body.add(content, last);
    }

    @Override
    public void onFailure(IOException cause) {
      failure = cause;
      if (body != null) {
        body.fail(cause);
      }
    }

    @Override
    public void onStopped(int bufferedBytes) {}
  }

  private static String body(Reader reader) throws IOException {
    var body = new StringBuilder();
    byte[] bytes = new byte[3];
    for (int count; (count = reader.readBody(bytes, 0, bytes.length)) >= 0; ) {
      body.append(new String(bytes, 0, count, ISO_8859_1));
    }
    return body.toString();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        POST + "Content-Length: 5~~hello",
        "~" + POST + "Content-Length: 5~~hello~",
        CHUNKED + "2~he~3~llo~0~~",
        CHUNKED + "05;a=b;c=\"d e\"~hello~0;last~~",
        CHUNKED + "5~hello~0~Checksum: 1~Host: b~~",
        POST + "Transfer-Encoding: Chunked~~5~hello~0~~"
      })
  void aBodyEndsWhereTheNextRequestBegins(String request) throws IOException {
    for (int size : READ_SIZES) {
      var reader = reader(request + "GET /next HTTP/1.0~~", size);
      var head = reader.readHead();
      assertEquals("hello", body(reader));
      assertFalse(reader.isInBody());
      assertEquals(List.of("a"), head.headers().getAll("host"));
      assertEquals("/next", reader.readHead().target().path());
      assertFalse(reader.isInBody());
      assertNull(reader.readHead());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "5~helloXX0~~",
        "5~hello\n0~~",
        "5\nhello~0~~",
        "5;a\nb~hello~0~~",
        "4~hello~0~~",
        "-5~hello~0~~",
        "0x5~hello~0~~",
        "100000005~hello~0~~",
        "5;FRAMING~hello~0~~",
        "5~hello~0~no colon~~",
        "5~hello~0~A: FRAMING~~",
        "5~hello~0~A: FRAMING"
      })
  void invalidChunksAreRefused(String chunks) throws IOException {
    for (int size : READ_SIZES) {
      var reader = reader(CHUNKED + chunks.replace("FRAMING", "x".repeat(3_000)), size);
      reader.readHead();
      assertThrows(MalformedRequestException.class, () -> body(reader));
      assertThrows(MalformedRequestException.class, () -> body(reader));
      assertTrue(reader.isInBody());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {POST + "Content-Length: 6~~hello", CHUNKED + "5~hello~"})
  void aTruncatedBodyIsAnError(String request) throws IOException {
    var reader = reader(request, 100);
    reader.readHead();
    assertThrows(EOFException.class, () -> body(reader));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        POST + "Content-Length: 5~Content-Length: 6~~",
        POST + "Content-Length: 5, 5~~",
        POST + "Content-Length: +5~~",
        POST + "Content-Length : 5~~",
        POST + "Content-Length: 5~Transfer-Encoding: chunked~~",
        POST + "Transfer-Encoding: gzip, chunked~~",
        POST + "Transfer-Encoding: gzip~Transfer-Encoding: chunked~~",
        POST + "Transfer-Encoding: identity~~",
        POST + "A: b~ Content-Length: 5~~",
        POST + "A: b~\tc~~",
        POST + "A: b\nContent-Length: 5~~",
        POST + "A: b\rc~~",
        POST + "A: LONG~~",
        POST + "Host: a~~",
        POST + "A: trunc",
        "POST / HTTP/1.0~Transfer-Encoding: chunked~~",
        "POST / HTTP/1.0~Content-Length: 5~Content-Length: 6~~",
        "GET / HTTP/1.1~Host: a~Sec-WebSocket-Key1: 1~Sec-WebSocket-Key2: 2~~",
        "GET / HTTP/1.1~~",
        "GET / HTTP/1.1~Host: a@b~~",
        "GET / HTTP/2.0~Host: a~~",
        "GET /%zz HTTP/1.0~~",
        "GET /?% HTTP/1.0~~",
        "GET /?\u00ff HTTP/1.0~~",
        "GET a:b HTTP/1.0~~"
      })
  void anInvalidOrAmbiguousHeadIsRefused(String head) {
    for (int size : READ_SIZES) {
      assertEquals(
          400,
          assertThrows(MalformedRequestException.class, reader(head, size)::readHead).status());
    }
  }

  @Test
  void emptyLinesAndHeadersAreLimitedInNumber() throws IOException {
    var most = POST + "a:~".repeat(255);
    var reader = reader(most + "~" + most + "~" + most + "a:~~", 1_000);
    assertEquals(256, reader.readHead().headers().size());
    assertEquals(256, reader.readHead().headers().size());
    assertThrows(MalformedRequestException.class, reader::readHead);
    assertThrows(MalformedRequestException.class, reader("~".repeat(60_000), 1_000)::readHead);
  }

  @Test
  void onlyTheBytesOfAHeadAreReportedAsSuch() throws IOException {
    var head = POST + "Content-Length: 5~~";
    for (int size : READ_SIZES) {
      var reader = reader(head + "hello~", size);
      reader.readHead();
      assertEquals("hello", body(reader));
      assertNull(reader.readHead());
      // A line break that arrives in two parts cannot be told from the start of a request.
      assertEquals(head.replace("~", "\r\n").length(), reader.headBytes, 1);
    }
  }

  @Test
  void aLargeBodyIsDecodedOnlyAsItIsReadAndOutlastsTheEndOfTheInput() throws IOException {
    var reader = reader(POST + "Content-Length: 70000~~LONG", 1 << 20);
    reader.readHead();
    reader.ended = true;
    assertTrue(reader.isInBody());
    assertEquals("x".repeat(70_000), body(reader));
  }

  @Test
  void aLongRequestLineHasItsOwnStatus() {
    var reader = reader("GET /LONG HTTP/1.0~~", 1_000);
    assertEquals(414, assertThrows(MalformedRequestException.class, reader::readHead).status());
  }

  @Test
  void aLongHeaderMayPrecedePipelinedRequests() throws IOException {
    var value = "x".repeat(60_000);
    var reader = reader(POST + "A: " + value + "~~" + "post / HTTP/1.0~~".repeat(1_000), 1 << 20);
    assertEquals(value, reader.readHead().headers().get("a"));
    for (int i = 0; i < 1_000; i++) {
      assertEquals("POST", reader.readHead().method());
    }
    assertNull(reader.readHead());
  }

  @ParameterizedTest
  @CsvSource({
    "/a/../%68ealth?x, /a/../%68ealth, /health, x",
    "//health;a=b, //health;a=b, /health, ''",
    "http://a:1/health?x=%20, /health, /health, x=%20",
    "http://a?x, /, /, x"
  })
  void aTargetHasAPathAndAQuery(String text, String rawPath, String path, String rawQuery)
      throws IOException {
    var target = RequestTarget.parse(text);
    assertEquals(
        List.of(rawPath, path, rawQuery),
        List.of(target.rawPath(), target.path(), target.rawQuery()));
  }

  @Test
  void parametersAreDecoded() throws IOException {
    assertEquals(
        Map.of("a", List.of("b/c d;e", "f"), "g", List.of("")),
        RequestTarget.parse("/?a=b%2Fc+d;e&g&a=f").parameters());
  }
}
