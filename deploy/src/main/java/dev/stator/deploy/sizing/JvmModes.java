package dev.stator.deploy.sizing;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.Consumer;

/**
 * The settings of a running JVM that decide whether a known defect of the JDK applies. The defects
 * are listed in docs/operate/deploy/jvm.md.
 */
public record JvmModes(
    String version,
    String collector,
    boolean compactHeaders,
    boolean base64Intrinsics,
    boolean optimizingCompiler,
    int inliningDepth) {

  public static JvmModes detect() {
    var options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    return new JvmModes(
        System.getProperty("java.version"),
        RunningJvm.detect().collector(),
        Boolean.parseBoolean(options.getVMOption("UseCompactObjectHeaders").getValue()),
        Boolean.parseBoolean(options.getVMOption("UseBASE64Intrinsics").getValue()),
        options.getVMOption("TieredStopAtLevel").getValue().equals("4"),
        Integer.parseInt(options.getVMOption("MaxInlineLevel").getValue()));
  }

  /** In JDK 25 to 25.0.2, G1 can move an array while native code writes to it (JDK-8377811). */
  static boolean hasG1Defect(String version) {
    return version.matches("25(\\.0\\.[012](\\.\\d+)*)?(-.*)?");
  }

  /**
   * Before JDK 25.0.5.1 and 27.0.1.1, malformed Base64 can overwrite the heap (CVE-2026-114938).
   * JDK 26 has no fix. The launcher has the same rule, because most commands start only one JVM.
   */
  public static boolean hasBase64Defect(String version) {
    return !version.matches(
        "(25\\.0\\.(5\\.|[6-9]|\\d\\d)|27\\.0\\.(1\\.|[2-9]|\\d\\d)|2[89]|[3-9]\\d).*");
  }

  /** Warns of unsafe modes that the user has selected, and of the replacement for G1. */
  public void validate(Consumer<String> warnings) {
    if (compactHeaders) {
      warnings.accept(
          "Compact object headers can silently corrupt data (JDK-8380060). Remove"
              + " -XX:+UseCompactObjectHeaders from the JVM's options.");
    }
    if (base64Intrinsics && hasBase64Defect(version)) {
      warnings.accept(
          ("On JDK %s, a caller's malformed Base64 can overwrite memory (CVE-2026-114938). Upgrade to JDK"
                  + " 25.0.5.1 or later, or add -XX:-UseBASE64Intrinsics to the JVM's options.")
              .formatted(version));
    }
    if (hasG1Defect(version) && collector.equals("G1")) {
      warnings.accept(
          ("The G1 collector of JDK %s can silently corrupt data (JDK-8377811). Upgrade to JDK"
                  + " 25.0.3 or later, or remove -XX:+UseG1GC from the JVM's options.")
              .formatted(version));
    }
    if (hasG1Defect(version) && collector.equals("Parallel")) {
      warnings.accept(
          ("This server uses the Parallel collector, because G1 is unsafe on JDK %s. Its longer"
                  + " pauses can cause elections. Upgrade to JDK 25.0.3 or later.")
              .formatted(version));
    }
  }

  /** Returns a line for the log and for {@code --check-config}. */
  public String describe() {
    return "jvm: JDK %s, compact object headers %s, optimizing compiler %s"
        .formatted(
            version,
            compactHeaders ? "on" : "off",
            optimizingCompiler ? "on, inlining depth " + inliningDepth : "off");
  }
}
