package dev.stator.storage.partition;

import dev.stator.testing.GoldenBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** The bytes of an entry's stamp. */
class PartitionGoldenTest {

  @Test
  void storedBytesAreUnchanged() throws IOException {
    var golden = GoldenBytes.open("partition");
    golden.check(
        "entry stamp",
        new EntryStamp(1, 2, 3, false),
        EntryStamp::encode,
        bytes -> EntryStamp.decode(ByteBuffer.wrap(bytes)));
    golden.check(
        "entry stamp after a clock jump",
        new EntryStamp(1, 2, 3, true),
        EntryStamp::encode,
        bytes -> EntryStamp.decode(ByteBuffer.wrap(bytes)));
    golden.verify();
  }
}
