package dev.stator.client.experiment.bench.driver;

import dev.stator.client.HostPort;
import dev.stator.client.support.http.ResponseParser;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The JSON API over HTTP. */
final class HttpProtocol implements LaneProtocol {
  private final LoadDriver driver;

  /** Borrowed while a response arrives, and readable until another lane receives bytes. */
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
  public ByteBuffer request(LaneOperation operation, long invocation, HostPort router) {
    if (receiving) { // The previous response was cut off.
      driver.spareParsers.push(parser());
      receiving = false;
    }
    var template = driver.template(operation.op);
    var request = driver.requestBuffer(template.length());
    template.setFurtherKeys(operation.transactionKeys);
    template.setFieldAndLimit(operation.field, operation.limit);
    template.write(
        request, driver.idHigh, idLow(operation, invocation), operation.key, operation.sequence);
    var bytes =
        driver.settings.routers().security().signs(router)
            ? template.signed(driver.signer, router, operation.op)
            : request.flip();
    return driver.settings.retries().numbersAttempts()
        ? RequestTemplate.withAttempt(bytes, operation.attempts)
        : bytes;
  }

  /** Varies the top byte of the invocation until its token is accepted, or no value is left. */
  private long idLow(LaneOperation operation, long invocation) {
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
