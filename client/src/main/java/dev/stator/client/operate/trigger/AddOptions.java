package dev.stator.client.operate.trigger;

import dev.stator.client.CommandFailure;
import dev.stator.client.PathArgument;
import dev.stator.coordination.filter.EventPattern;
import dev.stator.model.trigger.AuthorizationValue;
import dev.stator.model.trigger.TriggerOptions;
import dev.stator.model.trigger.TriggerTarget;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The destination and delivery options of {@code stator trigger add}. */
final class AddOptions {
  @ArgGroup(exclusive = true, multiplicity = "1")
  private Target target = new Target();

  /** One of them. */
  static final class Target {
    @Option(
        names = "--http",
        paramLabel = "URL",
        description =
            "POST each batch to this URL. A 2xx status without X-Amz-Function-Error is a "
                + "success. Connection failures and the statuses 429, 503 and 504 are retried "
                + "without counting towards --retries.")
    private @Nullable String http;

    @Option(
        names = "--command",
        paramLabel = "CMD",
        description =
            "Run this shell command on the router's machine, with each batch on standard "
                + "input. Exit code 0 is a success.")
    private @Nullable String command;

    @Option(
        names = "--file",
        paramLabel = "DIR",
        description =
            "Append records as JSON lines to one file per shard, in this directory on the "
                + "router's machine.")
    private @Nullable String file;
  }

  @Option(
      names = "--batch-size",
      paramLabel = "N",
      defaultValue = "100",
      description = "Maximum records per batch, 1 to 10000. Default: ${DEFAULT-VALUE}.")
  private int batchSize;

  @Option(
      names = "--batch-window",
      paramLabel = "SECONDS",
      defaultValue = "0",
      description = "Maximum wait for a full batch, 0 to 300. Default: ${DEFAULT-VALUE}.")
  private int batchWindow;

  @Option(
      names = "--start",
      paramLabel = "POSITION",
      defaultValue = "LATEST",
      description =
          "LATEST delivers new records only; TRIM_HORIZON starts at the oldest retained "
              + "record. Default: ${DEFAULT-VALUE}.")
  private String start = "";

  @Option(
      names = "--filter",
      paramLabel = "JSON",
      description = "Lambda event filter pattern. If repeated, a record must match at least one.")
  private List<String> filters = List.of();

  @Option(
      names = "--retries",
      paramLabel = "N",
      defaultValue = "-1",
      description = "Retries of a failed batch, 0 to 10000. Default: -1, until it succeeds.")
  private int retries;

  @Option(
      names = "--max-record-age",
      paramLabel = "SECONDS",
      defaultValue = "-1",
      description = "Discard older records, 60 to 604800. Default: -1, no limit.")
  private int maxRecordAge;

  @Option(
      names = "--bisect",
      description = "Split a failed batch in half repeatedly to isolate the failing record.")
  private boolean bisect;

  @Option(
      names = "--report-failures",
      description =
          "Read failed records from the response or command output, and retry from the "
              + "first one: {\"batchItemFailures\": [{\"itemIdentifier\": \"<sequence "
              + "number>\"}]}.")
  private boolean reportFailures;

  @Option(
      names = "--dead-letter",
      paramLabel = "DIR",
      description =
          "Save discarded records and the reason in this directory on the router's machine."
              + " By default they are only counted.")
  private @Nullable String deadLetter;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "30",
      description = "Timeout of one delivery, 1 to 900. Default: ${DEFAULT-VALUE}.")
  private int timeout;

  @Mixin private final HttpCredentials credentials = new HttpCredentials();

  record Delivery(
      TriggerTarget target, @Nullable AuthorizationValue header, TriggerOptions options) {}

  /**
   * @throws CommandFailure if the options are invalid
   */
  Delivery read() {
    try {
      var separated = credentials.separate(target());
      var delivery =
          new Delivery(
              separated.target(),
              separated.header(),
              new TriggerOptions(
                  batchSize,
                  Duration.ofSeconds(batchWindow),
                  fromStart(),
                  filters,
                  retries,
                  maxRecordAge,
                  bisect,
                  reportFailures,
                  deadLetter == null ? "" : absolute(deadLetter),
                  Duration.ofSeconds(timeout)));
      filters.forEach(EventPattern::parse);
      return delivery;
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(String.valueOf(e.getMessage()), "See stator trigger add --help.");
    }
  }

  boolean hasAuthorizationFile() {
    return credentials.hasFile();
  }

  private TriggerTarget target() {
    if (target.http != null) {
      return new TriggerTarget.Http(target.http);
    }
    return target.command != null
        ? new TriggerTarget.Command(target.command)
        : new TriggerTarget.Folder(absolute(String.valueOf(target.file)));
  }

  private boolean fromStart() {
    return switch (start.toUpperCase(Locale.ROOT)) {
      case "LATEST" -> false;
      case "TRIM_HORIZON" -> true;
      default ->
          throw new IllegalArgumentException(
              "--start must be LATEST or TRIM_HORIZON, not '" + start + "'.");
    };
  }

  /** Resolves the path on this machine, although routers may run on others. */
  private static String absolute(String folder) {
    if (folder.isBlank()) {
      throw new IllegalArgumentException("The directory name is empty.");
    }
    return PathArgument.parse(folder).toAbsolutePath().normalize().toString();
  }
}
