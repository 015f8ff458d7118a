package dev.stator.client.experiment.bench.driver;

import dev.stator.client.HostPort;
import dev.stator.client.support.http.ResponseParser;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The JSON API over HTTP. */
final class HttpProtocol implements WorkerProtocol {
  private final LoadDriver driver;

  /** Borrowed while a response arrives, and readable until another worker receives bytes. */
  private @Nullable ResponseParser parser;

  private boolean receiving;

  HttpProtocol(LoadDriver driver) {
    this.driver = driver;
  }

  @Override
  public String name() {
    return "HTTP";
  }

  @Override
  public void connected() {}

  @Override
  public ByteBuffer request(WorkerOperation operation, long invocation, HostPort router) {
    if (receiving) { // The previous response was cut off.
      driver.spareParsers.push(parser());
      receiving = false;
    }
    String body = operation.body;
    var generated = operation.template;
    ByteBuffer bytes;
    if (body != null) {
      bytes =
          fromJson(
              operation.op,
              ByteBuffer.wrap(body.getBytes(StandardCharsets.UTF_8)),
              invocation,
              router);
    } else if (generated != null) {
      byte[] json = driver.jsonBuffer(generated.bytesMax());
      int length = generated.write(operation.positions, json);
      bytes = fromJson(operation.op, ByteBuffer.wrap(json, 0, length), invocation, router);
    } else {
      bytes = fromTemplate(operation, invocation, router);
    }
    return driver.settings.retries().numbersAttempts()
        ? RequestTemplate.withAttempt(bytes, operation.attempts)
        : bytes;
  }

  private ByteBuffer fromTemplate(WorkerOperation operation, long invocation, HostPort router) {
    var template = driver.template(operation.op);
    var request = driver.requestBuffer(template.length());
    template.setFurtherKeys(operation.transactionKeys);
    template.setFieldAndLimit(operation.field, operation.limit);
    template.write(
        request, driver.idHigh, idLow(operation, invocation), operation.key, operation.sequence);
    return driver.settings.routers().security().signs(router)
        ? template.signed(driver.signer, router, operation.op)
        : request.flip();
  }

  private ByteBuffer fromJson(Op op, ByteBuffer json, long invocation, HostPort router) {
    if (driver.settings.routers().security().signs(router)) {
      String id = new UUID(driver.idHigh, invocation).toString();
      return driver.signer.request(router, op.operation(), id, json);
    }
    var head = driver.head(op, router);
    var request = driver.requestBuffer(head.length() + json.remaining());
    head.writeHead(request, driver.idHigh, invocation, json.remaining());
    return request.put(json).flip();
  }

  /** Varies the top byte of the invocation until its token is accepted, or no value is left. */
  private long idLow(WorkerOperation operation, long invocation) {
    var filter = operation.tokenFilter;
    for (long top = 0; filter != null && top < 256; top++) {
      long candidate = invocation ^ (top << 56);
      if (filter.test(new UUID(driver.idHigh, candidate).toString())) {
        return candidate;
      }
    }
    return invocation;
  }

  @Override
  public boolean feed(ByteBuffer bytes) {
    if (!bytes.hasRemaining()) {
      return false;
    }
    if (!receiving) {
      parser = driver.spareParsers.isEmpty() ? new ResponseParser() : driver.spareParsers.pop();
      parser.reset();
    }
    receiving = !parser().feed(bytes);
    if (!receiving) {
      driver.spareParsers.push(parser());
    }
    return !receiving;
  }

  private ResponseParser parser() {
    return Objects.requireNonNull(parser);
  }

  @Override
  public boolean keepAlive() {
    return parser().keepAlive();
  }

  @Override
  public int status() {
    return parser().status();
  }

  @Override
  public String bodyText() {
    return parser().bodyText();
  }
}
