package dev.stator.router.request.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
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
import io.netty.util.ReferenceCountUtil;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Netty's decoder with stricter rules. It decodes only while its receiver wants input, so a
 * pipelined request or a large body stays in its buffer until then.
 */
final class RequestDecoder extends HttpRequestDecoder {
  private static final int HEADER_BYTES_MAX = 64 << 10;
  private static final int REQUEST_LINE_BYTES_MAX = 16 << 10;

  /** Each header takes about 100 bytes that are not counted. */
  private static final int HEADERS_MAX = 256;

  /** Netty skips empty lines before a request, and does not limit their number. */
  private static final int HEAD_BYTES_MAX = HEADER_BYTES_MAX + 2 * REQUEST_LINE_BYTES_MAX;

  /** The limit on a chunk's header, and on the trailers. Their memory is not counted. */
  private static final int FRAMING_BYTES_MAX = 2 << 10;

  /** Netty keeps a buffer for the longest line, so a longer head gets a new decoder afterwards. */
  private static final int RETAINED_BYTES_MAX = 8 << 10;

  /** Some clients send a line break after a body. It does not start the next request. */
  private static final int LINE_BREAK_BYTES = 2;

  private static final Pattern HOST =
      Pattern.compile("(\\[[\\w:.%~-]{2,255}]|[\\w.~!$&'()*+,;=%-]{1,255})(:\\d{1,5})?");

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

  /** Receives the requests of a connection, on its event loop. */
  interface Receiver {
    boolean wantsInput();

    /** Whether the client has closed its side. */
    boolean hasInputEnded();

    /** Reports further bytes of a head, and throws if there is no memory for them. */
    void onHeadBytes(int count) throws IOException;

    void onHead(Head head);

    /** Passes a part of the body, which is valid only during the call. */
    void onContent(ByteBuf content, boolean last);

    /** Reports invalid input, or an input that ends early. Nothing more is decoded. */
    void onFailure(IOException failure);

    /** Reports that decoding has stopped, with this many bytes left in the buffer. */
    void onStopped(int bufferedBytes);
  }

  private final Receiver receiver;
  private final List<Object> decoded = new ArrayList<>(2);
  private boolean inHeaders;
  private boolean inBody;
  private boolean failed;
  private boolean blockedByReceiver;
  private boolean oversized;
  private boolean hasLength;
  private int headerCount;

  /** The bytes of the current head, or of the framing since the last content. */
  private int consumedBytes;

  private int reportedBytes;

  /** A client repeats its Host header, so it is validated only when it changes. */
  private @Nullable String validHost;

  RequestDecoder(Receiver receiver) {
    super(
        new HttpDecoderConfig()
            .setMaxInitialLineLength(REQUEST_LINE_BYTES_MAX)
            .setMaxHeaderSize(HEADER_BYTES_MAX)
            .setStrictLineParsing(true)
            .setUseRfc9112TransferEncoding(true));
    this.receiver = receiver;
    setDiscardAfterReads(1);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
    blockedByReceiver = false;
    try {
      super.channelRead(context, message);
    } finally {
      stop();
    }
  }

  private void stop() {
    if (receiver.hasInputEnded() && !blockedByReceiver && !failed && receiver.wantsInput()) {
      fail(
          inHeaders
              ? new MalformedRequestException("The client closed the connection within the headers")
              : new EOFException("The client closed the connection"));
    }
    receiver.onStopped(actualReadableBytes());
  }

  private void fail(IOException failure) {
    failed = true;
    receiver.onFailure(failure);
  }

  /**
   * Decodes buffered input, after the receiver has come to want it or the input has ended.
   *
   * @return the decoder that is in the pipeline afterwards
   */
  RequestDecoder resume(ChannelPipeline pipeline) {
    var context = pipeline.context(this);
    if (context == null) {
      return this; // The connection is closed.
    }
    if (oversized && !inBody && consumedBytes == 0 && !failed) {
      var replacement = new RequestDecoder(receiver);
      pipeline.replace(this, null, replacement); // This passes on the buffered input.
      return replacement.resume(pipeline);
    }
    if (actualReadableBytes() == 0) {
      blockedByReceiver = false;
      stop();
      return this;
    }
    try {
      channelRead(context, Unpooled.EMPTY_BUFFER);
    } catch (Exception e) {
      context.fireExceptionCaught(e);
    }
    return this;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf input, List<Object> unused) {
    if (failed) {
      input.skipBytes(input.readableBytes());
    } else if (!receiver.wantsInput()) {
      blockedByReceiver = true;
    } else {
      try {
        int start = input.readerIndex();
        decodeStep(context, input);
        consumedBytes += input.readerIndex() - start;
        if (inBody) {
          passContent(input, start);
        } else {
          passHead(input, start);
        }
      } catch (IOException e) {
        fail(e);
      } finally {
        decoded.forEach(ReferenceCountUtil::release);
        decoded.clear();
      }
    }
  }

  private void decodeStep(ChannelHandlerContext context, ByteBuf input)
      throws MalformedRequestException {
    try {
      super.decode(context, input, decoded);
    } catch (Exception e) {
      throw new MalformedRequestException(e);
    }
  }

  /** The receiver handles a closed connection itself. */
  @Override
  protected void decodeLast(ChannelHandlerContext context, ByteBuf input, List<Object> unused) {}

  private void passHead(ByteBuf input, int start) throws IOException {
    var request =
        decoded.isEmpty()
            ? null
            : (io.netty.handler.codec.http.HttpRequest) valid(decoded.getFirst());
    refuseFoldedLines(input, start, input.readerIndex());
    if (consumedBytes > HEAD_BYTES_MAX) {
      throw new MalformedRequestException("Too many empty lines precede the request");
    }
    int seenBytes = consumedBytes + (request == null ? input.readableBytes() : 0);
    if (seenBytes > reportedBytes && (seenBytes > LINE_BREAK_BYTES || input.isReadable())) {
      receiver.onHeadBytes(seenBytes - reportedBytes);
      reportedBytes = seenBytes;
    }
    if (request != null) {
      var head = validate(request);
      oversized |= consumedBytes > RETAINED_BYTES_MAX;
      consumedBytes = 0;
      reportedBytes = 0;
      inHeaders = false;
      inBody = head.contentLength() != 0;
      receiver.onHead(head);
    }
  }

  private Head validate(io.netty.handler.codec.http.HttpRequest request) throws IOException {
    boolean http10 = request.protocolVersion().equals(HttpVersion.HTTP_1_0);
    if (!http10 && !request.protocolVersion().equals(HttpVersion.HTTP_1_1)) {
      throw new MalformedRequestException("The HTTP version is not supported");
    }
    var headers = request.headers();
    validateHost(headers, http10);
    long length = isChunked(headers) ? -1 : HttpUtil.getContentLength(request, 0L);
    // Netty assumes a body after the headers of an early WebSocket draft.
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

  /** Netty would join these lines, but a proxy may have taken them for separate headers. */
  private static void refuseFoldedLines(ByteBuf input, int start, int end)
      throws MalformedRequestException {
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

  private void passContent(ByteBuf input, int start) throws MalformedRequestException {
    // If nothing was consumed, the buffered bytes are an incomplete line of framing.
    int framingBytes = consumedBytes + (input.readerIndex() == start ? input.readableBytes() : 0);
    for (var object : decoded) {
      framingBytes -= ((HttpContent) valid(object)).content().readableBytes();
    }
    if (framingBytes > FRAMING_BYTES_MAX) {
      throw new MalformedRequestException("A chunk header or the trailers are too long");
    }
    for (var object : decoded) {
      consumedBytes = 0;
      inBody = !(object instanceof LastHttpContent);
      receiver.onContent(((HttpContent) object).content(), !inBody);
    }
  }

  private static Object valid(Object decoded) throws MalformedRequestException {
    var result = ((HttpObject) decoded).decoderResult();
    if (result.isFailure()) {
      throw new MalformedRequestException(result.cause());
    }
    return decoded;
  }

  @Override
  protected HttpMessage createMessage(String[] requestLine) throws Exception {
    inHeaders = true;
    hasLength = false;
    headerCount = 0;
    return super.createMessage(requestLine);
  }

  @Override
  protected AsciiString splitHeaderName(byte[] line, int start, int length) {
    if (++headerCount > HEADERS_MAX) {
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
}
