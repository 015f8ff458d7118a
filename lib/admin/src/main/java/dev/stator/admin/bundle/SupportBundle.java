package dev.stator.admin.bundle;

import dev.stator.admin.AdminClient;
import dev.stator.rpc.diagnostics.BundleFileClient;
import dev.stator.rpc.diagnostics.BundleFileClient.Listing;
import dev.stator.rpc.diagnostics.DiagnosticsClient;
import dev.stator.runtime.concurrent.Parallel;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;

/**
 * Collects one support bundle. The failure of a server or a report never fails the bundle: it
 * becomes an entry in the index. Every step has a timeout.
 */
public final class SupportBundle {
  /** Bounds the memory of the downloads. */
  private static final int DOWNLOADS_MAX = 12;

  /** A server names its own files. Other names could leave its directory when extracted. */
  private static final Pattern FILE_NAME = Pattern.compile("[a-z][a-z-]{0,40}\\.(txt|json)");

  private static final String FACTS = "facts.json";
  private static final int TEXT_COMPRESSION_MIN = 4;

  /**
   * @param nodes service addresses of storage nodes, for a cluster whose members have no map
   * @param timeout for each file. A server has a third of it to list its files.
   * @param bytesMax the size of the archive beyond which no file of a server is added
   */
  public record Options(List<String> nodes, Duration timeout, long bytesMax) {}

  /**
   * @param missing the reason by path
   */
  public record Summary(int files, SortedMap<String, String> missing) {}

  /** Adds one file to the archive, or throws an IOException with a sentence for the index. */
  private interface Download {
    void run(String path) throws IOException, InterruptedException;
  }

  private final AdminClient admin;
  private final Options options;
  private final BundleArchive archive;
  private volatile String step = "Finding the servers";

  /** The caller closes {@code out}. */
  public SupportBundle(AdminClient admin, Options options, OutputStream out) {
    this.admin = admin;
    this.options = options;
    this.archive = new BundleArchive(out, options.bytesMax());
  }

  /** Describes the progress. Any thread may call it. */
  public String progress() {
    return step + "; files collected: " + archive.fileCount();
  }

  /**
   * Writes the archive.
   *
   * @throws dev.stator.admin.AdminException if no server responds; nothing was written then
   * @throws java.io.UncheckedIOException if the output fails
   */
  public Summary collect() throws InterruptedException {
    var cluster = KnownCluster.find(admin, options.nodes(), options.timeout());
    var reports = new TreeMap<String, TimedTask<String>>();
    new ClusterReports(
            admin,
            cluster,
            options.timeout(),
            (name, gap) -> archive.missing("cluster/" + name, gap))
        .all()
        .forEach((name, report) -> reports.put("cluster/" + name, start(report)));
    var servers = BundleServer.list(admin, cluster, archive, listTimeout());

    step = "Waiting for " + servers.size() + " servers to list their files";
    var downloads = List.copyOf(plan(servers).entrySet());
    step = "Downloading " + downloads.size() + " files";
    Parallel.run(
        downloads.size(),
        DOWNLOADS_MAX,
        i -> attempt(downloads.get(i).getKey(), downloads.get(i).getValue()));

    step = "Waiting for the health checks";
    for (var report : reports.entrySet()) {
      attempt(report.getKey(), path -> archive.add(path, report.getValue().await()));
    }
    return archive.finish(cluster.image().clusterId());
  }

  private <T> TimedTask<T> start(Callable<T> work) {
    return TimedTask.start(options.timeout(), work);
  }

  private Duration listTimeout() {
    return Duration.ofSeconds(Math.ceilDiv(options.timeout().toSeconds(), 3));
  }

  private void attempt(String path, Download download) throws InterruptedException {
    try {
      download.run(path);
    } catch (IOException e) {
      archive.missing(path, String.valueOf(e.getMessage()));
    }
  }

  /** Returns the downloads by path. Servers that share a process get one copy of each file. */
  private Map<String, Download> plan(List<BundleServer> servers) throws InterruptedException {

    var listings = new ArrayList<TimedTask<Listing>>();
    servers.forEach(server -> listings.add(start(() -> server.files().list(listTimeout()))));
    var downloads = new TreeMap<String, Download>();
    var directoryByProcess = new HashMap<String, String>();
    for (int i = 0; i < servers.size(); i++) {
      var server = servers.get(i);
      String own = server.directory() + "/";
      try {
        var listing = listings.get(i).await();
        String shared = directoryByProcess.computeIfAbsent(listing.processId(), _ -> own);
        if (!shared.equals(own)) {
          archive.sameProcess(own, shared);
        }
        for (String name : listing.names()) {
          if (FILE_NAME.matcher(name).matches()) {
            downloads.putIfAbsent(shared + name, path -> file(server, name, path));
          }
        }
      } catch (BundleFileClient.OlderReleaseException e) {
        archive.missing(own, e.getMessage() + " It offers no log, settings or thread dump.");
        downloads.put(own + "metrics.txt", path -> olderMetrics(server, path));
      } catch (IOException e) {
        archive.missing(own, server.address() + ": " + e.getMessage());
        continue;
      }
      downloads.put(own + FACTS, path -> facts(server, path));
    }
    return downloads;
  }

  private void file(BundleServer server, String name, String path) throws IOException {
    var content = server.files().read(name, options.timeout());
    archive.addWithinLimit(path, content.compressedBytes(), content::decompress);
    if (content.truncated()) {
      archive.missing(path, "Its end is missing, because it exceeds the size limit of one file.");
    }
  }

  private void olderMetrics(BundleServer server, String path)
      throws IOException, InterruptedException {
    if (server.metricsAddress().isEmpty()) {
      throw new IOException("The metrics port of this older release is not known.");
    }
    byte[] text = start(() -> OlderMetrics.read(server.metricsAddress(), admin.security())).await();
    archive.addWithinLimit(path, text.length / TEXT_COMPRESSION_MIN, () -> text);
  }

  private void facts(BundleServer server, String path) throws IOException, InterruptedException {
    switch (start(server.facts()::get).await()) {
      case DiagnosticsClient.Reported reported ->
          archive.add(path, FactsJson.format(server.address(), reported));
      case DiagnosticsClient.Unsupported _ ->
          throw new IOException("This older release does not report them.");
      case DiagnosticsClient.Unreachable(String error) ->
          throw new IOException("No response (" + error + ").");
    }
  }
}
