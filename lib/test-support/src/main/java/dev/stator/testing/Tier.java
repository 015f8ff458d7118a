package dev.stator.testing;

/** Scales a test's amount of work to the tier that runs it. See {@link Slow} and {@link Soak}. */
public final class Tier {
  private Tier() {}

  /**
   * Returns {@code soak} under {@code ./build soak} and {@code ./build scenarios}, and {@code
   * usual} in the other tiers.
   */
  public static <T> T choose(T usual, T soak) {
    return is("soak") || isScenarioRun() ? soak : usual;
  }

  /** Returns whether {@code ./build scenarios} runs the test. */
  public static boolean isScenarioRun() {
    return is("scenarios");
  }

  private static boolean is(String tier) {
    return tier.equals(System.getProperty(ServerJars.TIER_PROPERTY));
  }
}
