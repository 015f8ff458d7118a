package dev.stator.router.request.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.AsciiString;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the requests of one connection with Netty's decoder. It decodes only what the caller asks
 * for, so a body or a pipelined request stays in the socket until then. Not thread-safe.
 */
final class RequestReader {
  private static final int HEADER_BYTES_MAX = 64 << 10;
  private static final int REQUEST_LINE_BYTES_MAX = 16 << 10;

  /** Each header takes about 100 bytes that are not counted. */
  private static final int HEADERS_MAX = 256;

  /** The decoder skips empty lines before a request, and does not limit their number. */
  private static final int HEAD_BYTES_MAX = HEADER_BYTES_MAX + 2 * REQUEST_LINE_BYTES_MAX;

  /** The limit on a chunk's header, and on the trailers. Their memory is not counted. */
  private static final int FRAMING_BYTES_MAX = 2 << 10;

  /** The size of a read, and of the buffer unless a line is longer. */
  private static final int READ_BYTES = 8 << 10;

  private static final Pattern HOST =
      Pattern.compile("(\\[[\\w:.%~-]{2,255}]|[\\w.~!$&'()*+,;=%-]{1,255})(:\\d{1,5})?");

  /** Blocks for at least one byte. Returns their number, or -1 at the end. */
  interface Source {
    int read(byte[] bytes, int offset, int length) throws IOException;
  }

  /**
   * The request line and the headers.
   *
   * @param contentLength -1 for a chunked body
   */
  record Head(
      String method,
      RequestTarget target,
      boolean http10,
      HttpHeaders headers,
      long contentLength) {}

  private final Source source;
  private final List<Object> decoded = new ArrayList<>(2);
  private Decoder decoder = new Decoder();
  private ByteBuf input = buffer(READ_BYTES);

  /** The part of the body that is being read. It is a view of {@link #input}. */
  private @Nullable HttpContent content;

  private boolean inBody;
  private boolean broken;

  /** A client repeats its Host header, so it is validated only when it changes. */
  private @Nullable String validHost;

  RequestReader(Source source) {
    this.source = source;
  }

  /**
   * Blocks for the next request. The previous body must have been read to its end.
   *
   * @return null if the client has closed the connection
   * @throws MalformedRequestException if the request is invalid or its framing is ambiguous
   */
  @Nullable Head readHead() throws IOException {
    if (input.capacity() > READ_BYTES) {
      input = buffer(READ_BYTES).writeBytes(input);
      decoder = new Decoder(); // It has a buffer for the longest line so far.
    }
    int consumed = 0;
    while (decoded.isEmpty()) {
      int start = input.readerIndex();
      if (decoder.decodeFrom(input, decoded)) {
        refuseFoldedLines(start, input.readerIndex());
        consumed += input.readerIndex() - start;
        if (consumed > HEAD_BYTES_MAX) {
          throw new MalformedRequestException("Too many empty lines precede the request");
        }
      } else if (decoded.isEmpty() && !receive()) {
        if (decoder.inHeaders) {
          throw new MalformedRequestException(
              "The client closed the connection within the headers");
        }
        return null;
      }
    }
    decoder.inHeaders = false;
    var request = (io.netty.handler.codec.http.HttpRequest) takeDecoded();
    boolean http10 = request.protocolVersion().equals(HttpVersion.HTTP_1_0);
    if (!http10 && !request.protocolVersion().equals(HttpVersion.HTTP_1_1)) {
      throw new MalformedRequestException("The HTTP version is not supported");
    }
    var headers = request.headers();
    validateHost(headers, http10);
    long length = isChunked(headers) ? -1 : HttpUtil.getContentLength(request, 0L);
    inBody = length != 0;
    decoded.clear(); // the end of an empty body
    // The decoder assumes a body after the headers of an early WebSocket draft.
    if (length > 0 && !headers.contains(HttpHeaderNames.CONTENT_LENGTH)) {
      throw new MalformedRequestException("The length of the body is ambiguous");
    }
    return new Head(
        request.method().name().toUpperCase(Locale.ROOT),
        RequestTarget.parse(request.uri()),
        http10,
        headers,
        length);
  }

  /** The decoder would join these lines, but a proxy may have taken them for separate headers. */
  private void refuseFoldedLines(int start, int end) throws MalformedRequestException {
    int line = start;
    while (line < end) {
      if (input.getByte(line) == ' ' || input.getByte(line) == '\t') {
        throw new MalformedRequestException("A line starts with white space");
      }
      int lineFeed = input.indexOf(line, end, (byte) '\n');
      line = lineFeed < 0 ? end : lineFeed + 1;
    }
  }

  private void validateHost(HttpHeaders headers, boolean http10) throws MalformedRequestException {
    var hosts = headers.valueStringIterator(HttpHeaderNames.HOST);
    if (!hosts.hasNext()) {
      if (http10) {
        return;
      }
      throw new MalformedRequestException("HTTP/1.1 requires a Host header");
    }
    var host = hosts.next();
    if (hosts.hasNext() || !(host.equals(validHost) || HOST.matcher(host).matches())) {
      throw new MalformedRequestException("The Host header is invalid or repeated");
    }
    validHost = host;
  }

  private static boolean isChunked(HttpHeaders headers) throws MalformedRequestException {
    var codings = headers.valueStringIterator(HttpHeaderNames.TRANSFER_ENCODING);
    if (!codings.hasNext()) {
      return false;
    }
    if (!HttpHeaderValues.CHUNKED.contentEqualsIgnoreCase(codings.next()) || codings.hasNext()) {
      throw new MalformedRequestException("The transfer coding is not supported");
    }
    return true;
  }

  /** Whether the current request has a body that has not been read to its end. */
  boolean isInBody() {
    return inBody;
  }

  /** Blocks for at least one byte of the body. Returns their number, or -1 at its end. */
  int readBody(byte[] bytes, int offset, int length) throws IOException {
    while (inBody) {
      var part = content == null ? nextContent() : content;
      int count = Math.min(length, part.content().readableBytes());
      part.content().readBytes(bytes, offset, count);
      if (part.content().isReadable()) {
        content = part;
        return count;
      }
      inBody = !(part instanceof LastHttpContent);
      content = null;
      part.release();
      if (count > 0) {
        return count;
      }
    }
    return -1;
  }

  private HttpContent nextContent() throws IOException {
    if (broken) {
      throw new MalformedRequestException("An earlier part of the body was invalid");
    }
    broken = true; // until this method returns
    int consumed = 0;
    while (decoded.isEmpty()) {
      int start = input.readerIndex();
      boolean advanced = decoder.decodeFrom(input, decoded);
      consumed += input.readerIndex() - start;
      if (!advanced && decoded.isEmpty()) {
        requireShortFraming(consumed + input.readableBytes());
        if (!receive()) {
          throw new EOFException("The client closed the connection within a body");
        }
      }
    }
    var next = (HttpContent) takeDecoded();
    requireShortFraming(consumed - next.content().readableBytes());
    broken = false;
    return next;
  }

  private static void requireShortFraming(int bytes) throws MalformedRequestException {
    if (bytes > FRAMING_BYTES_MAX) {
      throw new MalformedRequestException("A chunk header or the trailers are too long");
    }
  }

  private HttpObject takeDecoded() throws MalformedRequestException {
    var next = (HttpObject) decoded.removeFirst();
    if (next.decoderResult().isFailure()) {
      throw new MalformedRequestException(next.decoderResult().cause());
    }
    return next;
  }

  /** Appends bytes from the client. Returns false at the end. The decoder limits a line's size. */
  private boolean receive() throws IOException {
    input.discardReadBytes();
    if (!input.isWritable()) {
      input = buffer(2 * input.capacity()).writeBytes(input);
    }
    int end = input.writerIndex();
    int count = source.read(input.array(), end, Math.min(input.writableBytes(), READ_BYTES));
    input.writerIndex(end + Math.max(count, 0));
    return count >= 0;
  }

  private static ByteBuf buffer(int bytes) {
    return Unpooled.wrappedBuffer(new byte[bytes]).clear();
  }

  /** Decodes one step at a time. In a pipeline, it would decode all that has arrived. */
  private static final class Decoder extends HttpRequestDecoder {
    private final ChannelHandlerContext context;
    private boolean inHeaders;
    private boolean hasLength;
    private int headers;

    Decoder() {
      super(
          new HttpDecoderConfig()
              .setMaxInitialLineLength(REQUEST_LINE_BYTES_MAX)
              .setMaxHeaderSize(HEADER_BYTES_MAX)
              .setStrictLineParsing(true)
              .setUseRfc9112TransferEncoding(true));
      context = new EmbeddedChannel(this).pipeline().context(this);
    }

    @Override
    protected HttpMessage createMessage(String[] requestLine) throws Exception {
      inHeaders = true;
      hasLength = false;
      headers = 0;
      return super.createMessage(requestLine);
    }

    @Override
    protected AsciiString splitHeaderName(byte[] line, int start, int length) {
      if (++headers > HEADERS_MAX) {
        throw new DecoderException("There are too many headers");
      }
      var name = super.splitHeaderName(line, start, length);
      // In HTTP/1.0, Netty would use the first of several lengths, and remove the others.
      if (HttpHeaderNames.CONTENT_LENGTH.contentEqualsIgnoreCase(name)) {
        if (hasLength) {
          throw new DecoderException("Content-Length is repeated");
        }
        hasLength = true;
      }
      return name;
    }

    /** Returns whether any input was consumed. */
    boolean decodeFrom(ByteBuf input, List<Object> output) throws MalformedRequestException {
      int start = input.readerIndex();
      try {
        if (input.isReadable()) {
          decode(context, input, output);
        }
      } catch (Exception e) {
        throw new MalformedRequestException(e);
      }
      return input.readerIndex() > start;
    }
  }
}
