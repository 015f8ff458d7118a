package dev.stator.client.experiment.bench.driver;

import dev.stator.client.HostPort;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Encodes the requests of one worker and decodes their responses. Used by its driver's thread. */
interface WorkerProtocol {
  String name();

  /** Notes that the next request is the first on its connection. */
  void connected();

  /**
   * Returns a request, and prepares for its response. The buffer is shared with other workers.
   *
   * @param invocation the same for all attempts of a request
   */
  ByteBuffer request(WorkerOperation operation, long invocation, HostPort router)
      throws IOException;

  /** Consumes received bytes, and returns whether the response is complete. */
  boolean feed(ByteBuffer bytes) throws IOException;

  boolean keepAlive();

  /** Returns the HTTP status of the response. */
  int status();

  /** Returns the response as JSON. After an error it has {@code __type}. */
  String bodyText();
}
