package dev.stator.deploy.role.options;

import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.Setting;
import dev.stator.deploy.settings.Settings;
import dev.stator.deploy.settings.Values;
import dev.stator.router.delivery.kinesis.KinesisConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The settings of the Kinesis-compatible service that receives tables' changes. */
public final class KinesisSettings {
  private static final Setting<String> ENDPOINT =
      Setting.of(
              "kinesis-endpoint",
              "URL",
              Values::text,
              "URL of the Kinesis-compatible service for streaming destinations. Default: that of the cluster; none turns it off.")
          .inheritedByChildren();
  private static final Setting<String> REGION =
      Setting.of(
              "kinesis-region",
              "REGION",
              Values::text,
              "Region that requests are signed for. Default: that of the stream's ARN.")
          .inheritedByChildren();

  private final Setting<String> credentials;
  private final Setting<Path> caFile;

  public KinesisSettings(Environment environment) {
    this.credentials = ServiceAccessSettings.credentials("kinesis", environment);
    this.caFile = ServiceAccessSettings.caFile("kinesis", environment);
  }

  /** Appends these settings to those of a role. */
  public List<Setting<?>> after(List<Setting<?>> others) {
    return Stream.concat(
            others.stream(), Stream.<Setting<?>>of(ENDPOINT, REGION, credentials, caFile))
        .toList();
  }

  /** Reads the settings, and checks their files. */
  public KinesisConfig read(Settings settings, Consumer<String> warnings) {
    var config =
        new KinesisConfig(
            settings.find(ENDPOINT).filter(text -> !text.equals(Settings.NONE)).orElse(""),
            settings.find(REGION).orElse(""),
            settings.get(credentials),
            settings.find(caFile).map(Path::toString).orElse(""));
    ServiceAccessSettings.checkFiles(config.access(), "Kinesis destinations", settings, warnings);
    return config;
  }
}
