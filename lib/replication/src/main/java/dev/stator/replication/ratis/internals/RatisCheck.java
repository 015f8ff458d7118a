package dev.stator.replication.ratis.internals;

import java.io.IOException;
import java.util.List;
import java.util.Properties;

/** Refuses to start a Raft server with a Ratis or a JVM on which the bridge classes would fail. */
public final class RatisCheck {
  /** The bridge classes depend on this release's behaviour. Decision 0007 says how to change it. */
  private static final String VERSION = "3.3.1";

  /** The jars that contain a {@link RatisField}. */
  private static final List<String> ARTIFACTS = List.of("ratis-server", "ratis-common");

  private static final String RESTORE_JARS =
      "Reinstall Stator, or restore the Ratis jars in its lib directory.";

  private RatisCheck() {}

  /** Checks the version of Ratis and every {@link RatisField}. */
  public static void run() throws IOException {
    requireVersion(RatisCheck.class.getClassLoader());
    for (var field : RatisField.values()) {
      try {
        field.check();
      } catch (IllegalAccessException e) {
        throw new IOException(
            "This JVM does not let Stator replace the final field %s. Start Java with --enable-final-field-mutation=ALL-UNNAMED, or use JDK 25."
                .formatted(field.qualifiedName()),
            e);
      } catch (ReflectiveOperationException e) {
        throw new IOException(
            "Apache Ratis has no field %s. %s".formatted(field.qualifiedName(), RESTORE_JARS), e);
      }
    }
  }

  static void requireVersion(ClassLoader loader) throws IOException {
    for (String artifact : ARTIFACTS) {
      var properties = new Properties();
      String resource = "META-INF/maven/org.apache.ratis/" + artifact + "/pom.properties";
      try (var in = loader.getResourceAsStream(resource)) {
        if (in != null) {
          properties.load(in);
        }
      }
      String found = properties.getProperty("version", "an unknown version");
      if (!found.equals(VERSION)) {
        throw new IOException(
            "Stator needs %s %s, but found %s. %s"
                .formatted(artifact, VERSION, found, RESTORE_JARS));
      }
    }
  }
}
