package dev.stator.router.dax.cbor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.stator.model.Bytes;
import java.io.ByteArrayOutputStream;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

class CborWriterTest {
  private static Bytes encode(String text) {
    var bytes = new ByteArrayOutputStream();
    new CborWriter(bytes).embed(out -> out.beginMap(1).key(text).text(text).endMap()).flush();
    return Bytes.wrap(bytes.toByteArray());
  }

  @Test
  void valuesMayBeLargerThanTheBuffer() {
    for (int length = 0; length < 2_000; length++) {
      var text = "x".repeat(length);
      var in = new CborReader(new CborReader(encode(text)).bytes());
      in.beginMap();
      assertEquals(text, in.key());
      assertEquals(text, in.text());
      in.end();
    }
  }

  @Test
  void aSmallReplyAllocatesLittle() {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    encode("loads the classes");
    long before = threads.getCurrentThreadAllocatedBytes();
    encode("a");
    long bytes = threads.getCurrentThreadAllocatedBytes() - before;
    assertTrue(bytes < 5_000, bytes + " bytes");
  }
}
