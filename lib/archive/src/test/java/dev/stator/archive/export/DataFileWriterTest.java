package dev.stator.archive.export;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.archive.json.ArchiveJson;
import dev.stator.archive.store.DirectoryStore;
import dev.stator.model.Bytes;
import dev.stator.model.export.ExportSpec;
import dev.stator.model.item.ItemWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DataFileWriterTest {
  private static final int RECORDS = 200;
  private static final String NAME = "a.b/data/part.json.gz";

  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource(ExportSpec.Format.class)
  void aLargePartContinuesInFurtherFilesWithTheSameRecords(ExportSpec.Format format)
      throws IOException {
    var single = write(format, 0);
    assertEquals(List.of(), single.further());
    var expected = lines(single);
    assertEquals(RECORDS, expected.size());

    var divided = write(format, 100_000);
    assertEquals("a.b/data/part-2.json.gz", divided.further().get(1).object().name());
    var actual = new ArrayList<String>();
    for (var file : divided.all().toList()) {
      assertEquals(file.items(), lines(file).size());
      assertEquals(7 * file.items(), file.itemBytes());
      actual.addAll(lines(file));
    }
    assertEquals(expected, actual);
    assertEquals(divided, write(format, 100_000), "A repeated task writes the same files");
  }

  private ExportTask.DataFile write(ExportSpec.Format format, long fileBytes) throws IOException {
    var spec =
        new ExportSpec("", 0, null, format, new ExportSpec.Destination("bucket", "", "", "", ""));
    var task = new ExportTask(spec, NAME, null, 0, List.of(), null, fileBytes);
    var random = new Random(1);
    try (var files = new DataFileWriter(new DirectoryStore(directory), task)) {
      for (int i = 0; i < RECORDS; i++) {
        var value = new byte[3_000];
        random.nextBytes(value);
        files
            .nextRecord(7)
            .write(
                new ItemWriter().beginItem().name("k").binary(Bytes.wrap(value)).endItem().take());
      }
      return ArchiveJson.read(ArchiveJson.write(files.finish()), ExportTask.DataFile.class);
    }
  }

  private List<String> lines(ExportTask.DataFile file) throws IOException {
    try (var in = new GZIPInputStream(new DirectoryStore(directory).get(file.object().name()))) {
      return new String(in.readAllBytes(), UTF_8).lines().toList();
    }
  }
}
