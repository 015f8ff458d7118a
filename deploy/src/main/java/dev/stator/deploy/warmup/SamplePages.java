package dev.stator.deploy.warmup;

import dev.stator.model.Bytes;
import dev.stator.model.item.ItemWriter;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.runtime.security.tls.ProcessTls;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * The work of a {@link WarmUp}: the steps of a Query that repeat for each item or byte. It reads a
 * page, renders it, and encrypts it for a client. It sends no request, so it consumes no capacity
 * and appears in no metric, heat or audit log. Used by one thread.
 */
public final class SamplePages implements Runnable {
  private static final int ITEMS = 100;
  private static final int PAGES_PER_CONNECTION = 10;

  private final LongFunction<List<Bytes>> storedPages;
  private final @Nullable ProcessTls tls;
  private final CRC32 crc = new CRC32();
  private List<Bytes> samples = List.of();
  private @Nullable MemoryConnection connection;
  private long pages;

  /**
   * @param storedPages reads a numbered page from this process's replicas. It may return no items
   * @param tls null on an open router
   */
  public SamplePages(LongFunction<List<Bytes>> storedPages, @Nullable ProcessTls tls) {
    this.storedPages = storedPages;
    this.tls = tls;
  }

  @Override
  public void run() {
    if (tls != null && pages % PAGES_PER_CONNECTION == 0) {
      connection = new MemoryConnection(tls.clientEngine(), tls.serverEngine());
    }
    if (samples.isEmpty()) {
      samples = IntStream.range(0, ITEMS).mapToObj(SamplePages::sample).toList();
    }
    var stored = storedPages.apply(pages++);
    var page = JsonOutput.forItems(Integer.MAX_VALUE).beginObject().name("Items").beginArray();
    (stored.isEmpty() ? samples : stored).forEach(page::item);
    page.endArray().endObject().writeTo(new Client());
  }

  private final class Client extends OutputStream {
    @Override
    public void write(int oneByte) throws IOException {
      write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
      crc.update(bytes, offset, count);
      if (connection != null) {
        connection.respond(bytes, offset, count);
      }
    }
  }

  private static Bytes sample(int number) {
    var item = new ItemWriter().beginItem().name("id").string("item-" + number);
    item.name("description").string("text ".repeat(number)).name("parts").beginList();
    for (int part = 0; part < number % 8; part++) {
      item.beginMap().name("name").string("part-" + part).name("count").number("" + part * 100);
      item.name("price").number(number + ".95").name("sold").bool(part % 2 == 0).endMap();
    }
    return item.endList().endItem().take();
  }
}
