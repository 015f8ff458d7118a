package dev.stator.deploy.role.options;

import dev.stator.archive.store.ObjectStoreConfig;
import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.Setting;
import dev.stator.deploy.settings.Settings;
import dev.stator.deploy.settings.Values;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The settings of the object store. */
public final class ObjectStoreSettings {
  private static final Setting<String> ENDPOINT =
      Setting.of(
              "object-store-endpoint",
              "URL",
              Values::text,
              "URL of an S3-compatible service. Default: Amazon S3.")
          .inheritedByChildren();
  private static final Setting<String> REGION =
      Setting.of("object-store-region", "REGION", Values::text, "Region of the S3 buckets.")
          .withDefault(ObjectStoreConfig.DEFAULT_REGION)
          .inheritedByChildren();
  private static final Setting<Boolean> PATH_STYLE =
      Setting.of(
              "object-store-path-style",
              "true|false",
              Values::bool,
              "Put the bucket in the URL's path instead of its host name. Default: true with an endpoint.")
          .whenBare("true")
          .inheritedByChildren();
  private static final Setting<List<String>> BUCKETS =
      Setting.of(
              "object-store-buckets",
              "NAME[,..]",
              text -> text.equals("none") ? List.<String>of() : Values.list(Values.text(text)),
              "Buckets that exports, imports and bulk puts may use, or none. * matches any text.")
          .withDefault("*")
          .inheritedByChildren();

  private final Setting<String> location;
  private final Setting<String> credentials;
  private final Setting<Path> caFile;

  /**
   * @param defaultNote a sentence for the help that says what happens without the setting
   */
  public ObjectStoreSettings(Environment environment, String defaultNote) {
    this.location =
        Setting.of(
                "object-store",
                "DIR|s3://BUCKET/PREFIX",
                text ->
                    text.contains(":/") || text.equals(Settings.NONE)
                        ? text
                        : environment.path(text).toString(),
                "Stores backups and the files of exports, imports and bulk puts. " + defaultNote)
            .inheritedByChildren();
    this.credentials = ServiceAccessSettings.credentials("object-store", environment);
    this.caFile = ServiceAccessSettings.caFile("object-store", environment);
  }

  /** Returns the settings of a control plane member or a storage node. */
  public static ObjectStoreSettings forServer(Environment environment) {
    return new ObjectStoreSettings(environment, "Default: that of the cluster; none turns it off.");
  }

  /** Appends these settings to those of a role. */
  public List<Setting<?>> after(List<Setting<?>> others) {
    return Stream.concat(
            others.stream(),
            Stream.<Setting<?>>of(
                location, ENDPOINT, REGION, credentials, caFile, PATH_STYLE, BUCKETS))
        .toList();
  }

  /** Validates the settings and their files. */
  public void check(Settings settings, Consumer<String> warnings) {
    ServiceAccessSettings.checkFiles(
        read(settings).access(), "Backups, exports, imports and bulk puts", settings, warnings);
  }

  public ObjectStoreConfig read(Settings settings) {
    return new ObjectStoreConfig(
        settings.find(location).filter(text -> !text.equals(Settings.NONE)).orElse(""),
        settings.find(ENDPOINT).orElse(""),
        settings.get(REGION),
        settings.get(credentials),
        settings.find(caFile).map(Path::toString).orElse(""),
        settings.find(PATH_STYLE).orElse(settings.find(ENDPOINT).isPresent()),
        settings.get(BUCKETS));
  }
}
