package dev.stator.client.experiment.application;

import dev.stator.archive.text.GzipMembers;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.zip.InflaterInputStream;

/** Decodes JSON bodies, which clients and routers may compress. */
final class HttpBodies {
  private static final int INFLATED_BYTES_MAX = 32 << 20;
  private static final byte GZIP_FIRST_BYTE = 0x1f;
  private static final byte ZLIB_FIRST_BYTE = 0x78;

  private HttpBodies() {}

  /** Returns an empty string for invalid compressed data. */
  static String text(byte[] body) {
    if (body.length == 0 || (body[0] != GZIP_FIRST_BYTE && body[0] != ZLIB_FIRST_BYTE)) {
      return new String(body, StandardCharsets.UTF_8);
    }
    var bytes = new ByteArrayInputStream(body);
    try (var in =
        body[0] == GZIP_FIRST_BYTE ? GzipMembers.ofBody(body) : new InflaterInputStream(bytes)) {
      return new String(in.readNBytes(INFLATED_BYTES_MAX), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return "";
    }
  }
}
