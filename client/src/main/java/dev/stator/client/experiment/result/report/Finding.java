package dev.stator.client.experiment.result.report;

import java.util.List;
import java.util.Locale;

/**
 * One statement of a report's answer.
 *
 * @param advice empty if there is nothing to change
 */
record Finding(Tone tone, String headline, List<String> evidence, String advice) {
  enum Tone {
    SUCCESS,
    WARNING,
    DANGER;

    String cssClass() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
