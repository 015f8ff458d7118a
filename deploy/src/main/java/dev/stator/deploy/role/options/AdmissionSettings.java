package dev.stator.deploy.role.options;

import dev.stator.deploy.settings.Setting;
import dev.stator.deploy.settings.Settings;
import dev.stator.deploy.settings.Values;
import dev.stator.model.settings.Quantity;
import dev.stator.runtime.admission.AdmissionController;
import java.util.OptionalLong;

/** The setting that overrides a router's admission limit. */
public final class AdmissionSettings {
  /** Room for a few small requests. A lower value is probably a number without its unit. */
  private static final long BYTES_MIN = 64 << 10;

  public static final Setting<String> LIMIT =
      Setting.of(
              "admission-limit",
              "SIZE",
              AdmissionSettings::validate,
              "Cost of the requests in flight at which others wait: a size such as 16MiB, unlimited,"
                  + " or auto to follow the CPU use.")
          .withDefault("auto");

  private AdmissionSettings() {}

  /** Returns the fixed limit, or nothing for auto. */
  public static OptionalLong read(Settings settings) {
    return parse(settings.get(LIMIT));
  }

  /** Returns the text, so that --check-config shows the value as it was given. */
  private static String validate(String text) {
    var _ = parse(text);
    return text;
  }

  static OptionalLong parse(String text) {
    if (text.equalsIgnoreCase("auto")) {
      return OptionalLong.empty();
    }
    if (text.equalsIgnoreCase("unlimited")) {
      return OptionalLong.of(AdmissionController.UNLIMITED);
    }
    return OptionalLong.of(
        Quantity.bytes(text)
            .filter(bytes -> bytes >= BYTES_MIN)
            .orElseThrow(
                () -> Values.expected("auto, unlimited, or a size of at least 64KiB", text)));
  }
}
