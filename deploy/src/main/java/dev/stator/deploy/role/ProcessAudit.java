package dev.stator.deploy.role;

import dev.stator.deploy.role.check.StartException;
import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.Setting;
import dev.stator.deploy.settings.Settings;
import dev.stator.deploy.settings.Values;
import dev.stator.runtime.audit.AuditFiles;
import dev.stator.runtime.audit.AuditLog;
import dev.stator.runtime.audit.AuditOutput;
import dev.stator.runtime.audit.AuditWriter;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The audit log of a server process, and its settings. */
final class ProcessAudit implements AutoCloseable {
  private static final String STANDARD_OUTPUT = "-";
  private static final long SIZE_BYTES_MIN = 10_000_000;

  static final Setting<String> FILE =
      Setting.of(
          "audit-log",
          "FILE|-",
          Values::text,
          "Audit log of a secure process, or - for standard output. The default is audit/audit.log in the"
              + " data directory.");

  static final Setting<Long> SIZE =
      Setting.of(
              "audit-log-size",
              "SIZE",
              ProcessAudit::size,
              "Limit of the audit log and its rotated files together.")
          .withDefault("320MiB")
          .inheritedByChildren();

  private final Settings settings;
  private final Environment environment;
  private final AuditWriter writer = new AuditWriter(InstantSource.system());

  ProcessAudit(Settings settings, Environment environment) {
    this.settings = settings;
    this.environment = environment;
  }

  private static long size(String text) {
    long bytes = Values.bytes(text);
    if (bytes < SIZE_BYTES_MIN) {
      throw Values.expected("at least 10MB", text);
    }
    return bytes;
  }

  /** Returns the log, which queues records until {@link #start}. */
  AuditLog log() {
    return writer;
  }

  /**
   * Opens the output. This must follow the start of the role, because a new role requires an empty
   * data directory.
   */
  void start(Path data, CollectorRegistry registry) {
    writer.start(output(data));
    registry.register(writer);
  }

  private AuditOutput output(Path data) {
    var name = settings.find(FILE);
    if (name.equals(Optional.of(STANDARD_OUTPUT))) {
      return AuditOutput.standardOutput();
    }
    var file = name.map(environment::path).orElse(data.resolve("audit").resolve("audit.log"));
    try {
      return AuditFiles.open(file, settings.get(SIZE));
    } catch (IOException e) {
      throw new StartException(
          "Cannot write the audit log " + file + ": " + reason(e) + ".",
          "Give --audit-log a writable file, or - for standard output.");
    }
  }

  private static @Nullable String reason(IOException failure) {
    return failure instanceof FileSystemException system && system.getReason() == null
        ? failure.toString()
        : failure.getMessage();
  }

  @Override
  public void close() {
    writer.close();
  }
}
