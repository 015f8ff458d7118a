package dev.stator.client.operate.bundle;

import dev.stator.admin.bundle.SupportBundle;
import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import dev.stator.client.HostPort;
import dev.stator.client.operate.admin.ClusterAddress;
import dev.stator.client.support.progress.Progress;
import dev.stator.model.settings.Quantity;
import dev.stator.runtime.text.Figures;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code stator support-bundle}. */
@Command(
    name = "support-bundle",
    mixinStandardHelpOptions = true,
    description = {
      "Collects status, settings, metrics, logs and thread dumps into one ZIP file.",
      "It asks every router, storage node and control plane member, also without a control plane leader. The file index.json lists what is missing, and why.",
      "The bundle has no item data and no secrets. It has the names of tables, indexes, hosts and files."
    },
    footer = {
      "",
      "Exits with 0 if it wrote a bundle, even an incomplete one, and with 1 if no",
      "server responds.",
      "",
      "Examples:",
      "  stator support-bundle --control-plane db1:7100,db2:7100,db3:7100",
      "  kubectl exec deploy/stator-admin -- stator support-bundle -o - > bundle.zip"
    })
public final class SupportBundleCommand implements Callable<Integer> {
  private static final Duration TIMEOUT_MAX = Duration.ofMinutes(10);
  private static final DateTimeFormatter FILE_TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

  @Mixin private ClusterAddress cluster;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description =
          "A new file, or - for standard output. Default: stator-support-DATE-TIME.zip, in UTC.")
  private @Nullable Path output;

  @Option(
      names = "--node",
      paramLabel = "HOST:PORT",
      split = ",",
      description =
          "Service address of a storage node, whose copy of the cluster map is used if no member has one.")
  private List<String> nodes = new ArrayList<>();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description =
          "Time for each file. A server that is silent for a third of it is skipped. Default: ${DEFAULT-VALUE}.")
  private int timeoutSeconds = 30;

  @Option(
      names = "--max-size",
      paramLabel = "SIZE",
      description =
          "Add no more logs, metrics or thread dumps once the archive has this size. Default: ${DEFAULT-VALUE}.")
  private String maxSize = "256MiB";

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      var options = options();
      var file =
          Objects.requireNonNullElseGet(
              output, () -> Path.of("stator-support-" + FILE_TIME.format(Instant.now()) + ".zip"));
      var progress = new Progress(System.err);
      try (progress) {
        if (file.toString().equals("-")) {
          // System.out would hide a failed write.
          collect(options, new FileOutputStream(FileDescriptor.out), progress);
        } else {
          writeFile(options, file, progress);
        }
      } catch (IOException | UncheckedIOException e) {
        throw new CommandFailure(
            "Cannot write %s: %s."
                .formatted(file, e instanceof UncheckedIOException ? e.getCause() : e),
            "Choose another file with --output, or use --output - for standard output.");
      }
      return 0;
    });
  }

  private SupportBundle.Options options() {
    if (timeoutSeconds < 1 || timeoutSeconds > TIMEOUT_MAX.toSeconds()) {
      throw CommandFailure.usage(
          "--timeout must be from 1 to " + TIMEOUT_MAX.toSeconds() + ".", "It is in seconds.");
    }
    long bytesMax =
        Quantity.bytes(maxSize)
            .filter(bytes -> bytes > 0)
            .orElseThrow(
                () -> CommandFailure.usage("--max-size is not a size.", "Write it like 50MiB."));
    return new SupportBundle.Options(
        nodes.stream().map(node -> HostPort.parse(node).toString()).toList(),
        Duration.ofSeconds(timeoutSeconds),
        bytesMax);
  }

  /** The file appears only when it is whole, and only its owner can read it. */
  private void writeFile(SupportBundle.Options options, Path file, Progress progress)
      throws IOException, InterruptedException {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw CommandFailure.usage(
          file + " already exists.", "Give --output the name of a new file.");
    }
    var draft =
        Files.createTempFile(file.toAbsolutePath().resolveSibling(""), "stator-support-", ".tmp");
    draft.toFile().deleteOnExit();
    try (var out = Files.newOutputStream(draft)) {
      collect(options, out, progress);
    }
    Files.move(draft, file);
    progress.close();
    System.out.println("Wrote " + file + " (" + Figures.size(Files.size(file)) + ").");
  }

  private void collect(SupportBundle.Options options, OutputStream out, Progress progress)
      throws InterruptedException {
    progress.show(() -> "Connecting to the control plane");
    try (var admin = cluster.connect()) {
      var bundle = new SupportBundle(admin, options, new BufferedOutputStream(out));
      progress.show(bundle::progress);
      var summary = bundle.collect();
      summary.missing().forEach((path, reason) -> progress.say("Missing " + path + "  " + reason));
      progress.say(
          "Collected %s. %s"
              .formatted(
                  Figures.count(summary.files(), "file"),
                  summary.missing().isEmpty()
                      ? "Nothing is missing."
                      : "index.json lists what is missing."));
    }
  }
}
