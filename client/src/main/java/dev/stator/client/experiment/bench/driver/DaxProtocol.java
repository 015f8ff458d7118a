package dev.stator.client.experiment.bench.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import dev.stator.client.HostPort;
import dev.stator.client.NamespaceVariable;
import dev.stator.client.support.http.ErrorKind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;

/**
 * GetItem over the DAX protocol, with one call at a time and framed replies like AWS's Java client.
 * As over HTTP, a request is a template with gaps, and a successful reply is not decoded.
 */
final class DaxProtocol implements WorkerProtocol {
  private static final int SERVICE = 1;
  private static final int AUTHORIZE_CONNECTION = 1489122155;
  private static final int GET_ITEM = 263244906;
  private static final int CONSISTENT_READ = 2;
  private static final int FRAME_HEADER_BYTES = 8;
  private static final byte EMPTY_ARRAY = (byte) 0x80;

  /** An authorization lasts five minutes. */
  private static final Duration AUTHORIZATION_INTERVAL = Duration.ofMinutes(2);

  private static final CBORFactory CBOR = new CBORFactory();

  private final LoadSigner signer;
  private final ItemKeys keys;
  private final ByteBuffer shared;
  private final byte[] call;

  /** The position after the key in {@link #call}. */
  private final int keyEnd;

  private final ByteBuffer header = ByteBuffer.allocate(FRAME_HEADER_BYTES);
  private final ByteArrayOutputStream errorBytes = new ByteArrayOutputStream();
  private int frameBytesLeft;
  private boolean started;
  private boolean failed;
  private int status;
  private String errorJson = "";
  private boolean greeted;
  private long authorizedAtNanos;

  /** Holds the mapper, which is slow to create and needed only for errors. */
  private static final class ErrorMapper {
    static final CBORMapper INSTANCE = new CBORMapper();
  }

  private interface Content {
    void write(JsonGenerator out) throws IOException;
  }

  DaxProtocol(DriverSettings settings, LoadSigner signer, ByteBuffer shared) {
    var template = settings.template();
    this.signer = signer;
    this.keys = template.keys();
    this.shared = shared;
    var head =
        encode(out -> {
          out.writeNumber(SERVICE);
          out.writeNumber(GET_ITEM);
          out.writeBinary(template.table().getBytes(UTF_8));
          out.writeBinary(keyTemplate());
        });
    var options =
        encode(out -> {
          out.writeStartObject();
          out.writeFieldId(CONSISTENT_READ);
          out.writeBoolean(template.consistent());
          out.writeEndObject();
        });
    this.keyEnd = head.length;
    this.call = concat(head, options);
  }

  /** An open router checks only the form of a signature. */
  static LoadSigner signer(DriverSettings settings) {
    var security = settings.routers().security();
    return new LoadSigner(
        () ->
            security.signs(settings.endpoints().getFirst())
                ? security.credentials()
                : AwsBasicCredentials.create(NamespaceVariable.accessKey(), "stator"),
        "dax");
  }

  /** Before a sort key, the partition key is a CBOR string. */
  private byte[] keyTemplate() {
    var partitionKey = RequestTemplate.partitionKey(0);
    return keys.rows() == 1
        ? partitionKey.getBytes(UTF_8)
        : concat(
            encode(out -> out.writeString(partitionKey)), new byte[RequestTemplate.KEY_DIGITS]);
  }

  @Override
  public String name() {
    return "DAX";
  }

  @Override
  public void connected() {
    greeted = false;
  }

  @Override
  public ByteBuffer request(WorkerOperation operation, long invocation, HostPort router) {
    header.clear();
    errorBytes.reset();
    started = false;
    int end = keyEnd;
    if (keys.rows() > 1) {
      end = writeDigits(keys.sort(operation.key), end);
    }
    writeDigits(keys.partition(operation.key), end);
    if (greeted && System.nanoTime() - authorizedAtNanos < AUTHORIZATION_INTERVAL.toNanos()) {
      return shared.clear().put(call).flip();
    }
    var preamble = encode(this::writePreamble);
    greeted = true;
    authorizedAtNanos = System.nanoTime();
    return ByteBuffer.wrap(concat(preamble, call));
  }

  /** Fills the gap that ends at a position, and returns its start. */
  private int writeDigits(long number, int end) {
    long rest = number;
    for (int i = 1; i <= RequestTemplate.KEY_DIGITS; i++) {
      call[end - i] = (byte) ('0' + rest % 10);
      rest /= 10;
    }
    return end - RequestTemplate.KEY_DIGITS;
  }

  private void writePreamble(JsonGenerator out) throws IOException {
    if (!greeted) {
      out.writeString("J7yne5G");
      out.writeNumber(1); // framed replies
      out.writeNull();
      out.writeNull();
      out.writeNumber(0);
    }
    var signed = signer.connection();
    out.writeNumber(SERVICE);
    out.writeNumber(AUTHORIZE_CONNECTION);
    out.writeString(signed.accessKeyId());
    out.writeString(signed.signature());
    out.writeBinary(signed.stringToSign().getBytes(UTF_8));
    out.writeString(signed.sessionToken());
    out.writeString("stator-cli");
  }

  @Override
  public boolean feed(ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      if (header.hasRemaining()) {
        header.put(bytes.get());
        frameBytesLeft = header.getInt(0) - FRAME_HEADER_BYTES;
        if (!header.hasRemaining() && (frameBytesLeft <= 0 || frameBytesLeft > 1 << 20)) {
          throw new IOException("the server does not speak the DAX protocol");
        }
        continue;
      }
      readContent(bytes);
      if (frameBytesLeft == 0) {
        if (header.get(Integer.BYTES) == 1) {
          finish();
          return true;
        }
        header.clear();
      }
    }
    return false;
  }

  private void readContent(ByteBuffer bytes) {
    if (!started) {
      started = true;
      failed = bytes.get(bytes.position()) != EMPTY_ARRAY;
    }
    int count = Math.min(frameBytesLeft, bytes.remaining());
    frameBytesLeft -= count;
    if (failed) {
      var content = new byte[count];
      bytes.get(content);
      errorBytes.writeBytes(content);
    } else {
      bytes.position(bytes.position() + count);
    }
  }

  /** An error consists of codes, a message, and an array of request ID, name and status. */
  private void finish() throws IOException {
    status = 200;
    errorJson = "";
    if (failed) {
      try (var parser = CBOR.createParser(errorBytes.toByteArray())) {

        var values = new ArrayList<JsonNode>();
        while (parser.nextToken() != null) {
          values.add(ErrorMapper.INSTANCE.readTree(parser));
        }
        if (values.size() != 3) {
          throw new IOException("the server sent a malformed DAX error");
        }
        status = values.get(2).path(2).asInt(500);
        errorJson =
            JsonNodeFactory.instance
                .objectNode()
                .put("__type", values.get(2).path(1).asText())
                .put("message", values.get(1).asText())
                .toString();
      }
    }
  }

  /** After an error the worker reconnects, which also signs again. */
  @Override
  public boolean keepAlive() {
    return !failed || ErrorKind.isThrottling(errorJson);
  }

  @Override
  public int status() {
    return status;
  }

  @Override
  public String bodyText() {
    return errorJson;
  }

  private static byte[] encode(Content content) {
    var bytes = new ByteArrayOutputStream();
    try (var out = CBOR.createGenerator(bytes)) {
      content.write(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static byte[] concat(byte[] first, byte[] second) {
    var both = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, both, first.length, second.length);
    return both;
  }
}
