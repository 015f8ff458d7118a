package dev.stator.chaos.shell;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Compiles C sources that are resources of this module. */
public final class NativeCode {
  private NativeCode() {}

  /** Compiles resources of the package of {@code owner} as one file, and returns {@code output}. */
  public static Path compile(Class<?> owner, List<String> resources, Path output, String... flags)
      throws IOException {
    var source = new StringBuilder();
    for (var resource : resources) {
      try (var in = Objects.requireNonNull(owner.getResourceAsStream(resource))) {
        source.append(new String(in.readAllBytes(), StandardCharsets.UTF_8));
      }
    }
    var command = new ArrayList<>(List.of("cc", "-o", output.toString(), "-xc", "-"));
    command.addAll(List.of(flags));
    Shell.run(command, source.toString());
    return output;
  }
}
