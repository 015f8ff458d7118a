package dev.stator.control.data.pitr.chain;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.json.ArchiveJson;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.pitr.PitrArchive;
import dev.stator.model.pitr.PitrArchive.State;
import dev.stator.model.pitr.Window;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.proto.pitr.PitrProperties;
import dev.stator.testing.GoldenBytes;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The documents of an archive, and its record in the map, as later releases must read them. */
class ChainGoldenTest {
  @Test
  void theFormatsAreUnchanged() throws IOException {
    var table =
        new TableDescriptor(
            "orders",
            "000000000000",
            "r",
            "uuid",
            1,
            new KeyAttribute("pk", KeyType.S),
            null,
            "{}");
    var layout = new ArchiveLayout("cluster", "archive", "000000000000/r/orders");
    var head = new ChainHead(7, "id", 7, 5_000, 100, 2);
    var span =
        new Span(
            new ArchiveKey(ArchiveKey.Wrapper.MASTER, "v1", "ciphertext"),
            List.of(new Span.StoredBase(2, 1_000, 3, 400)),
            true,
            0);
    var state =
        new ArchiveState(
            table, 35, new ArchiveState.Consumer(9, "pitr/archive/1", 11), 7, List.of(span));
    var archive =
        new PitrArchive(
            "archive",
            "cluster",
            table,
            State.DELETED,
            35,
            List.of(new Window(1_000, 5_000)),
            false,
            6_000);
    var golden = GoldenBytes.open("pitr-archive");
    check(golden, "manifest", new Manifest(head, "previous", "", state), Manifest.class);
    check(
        golden,
        "file list",
        new Manifest.FileList(List.of(new FileRef("name", 1, "00", 1, Bytes.EMPTY, Bytes.EMPTY))),
        Manifest.FileList.class);
    check(
        golden,
        "head after a wrong clock",
        new ChainHead(7, "id", 7, 5_000, 100, 2, 1, new TimeMark(4_000, 8, 5_000, 9), 0),
        ChainHead.class);
    check(
        golden,
        "checked head",
        new ChainHead(7, "id", 7, 5_000, 100, 2, 0, null, 3),
        ChainHead.class);
    check(
        golden,
        "span after a wrong clock",
        span.withGapFrom(500).withSkipped(new Window(2_000, 3_000)),
        Span.class);
    check(golden, "locator", new Locator(layout, head, 9_000), Locator.class);
    check(
        golden,
        "head index",
        new HeadIndex.Document(Map.of("archive", head), Map.of()),
        HeadIndex.Document.class);
    check(
        golden,
        "head index after an outage",
        new HeadIndex.Document(Map.of("archive", head), Map.of("archive", new Window(1, 5_000))),
        HeadIndex.Document.class);
    golden.check(
        "record",
        archive,
        each -> PitrProperties.encode(each).getBytes(UTF_8),
        bytes -> PitrProperties.decode(new String(bytes, UTF_8)));
    golden.check(
        "names",
        String.join(
                " ",
                layout.locator(),
                layout.manifest(7),
                layout.base(2),
                ArchiveLayout.heads("cluster"),
                PitrProperties.key(archive))
            .getBytes(UTF_8));
    golden.verify();
  }

  private static <T> void check(GoldenBytes golden, String name, T value, Class<T> type)
      throws IOException {
    golden.check(name, value, ArchiveJson::write, bytes -> ArchiveJson.read(bytes, type));
  }
}
