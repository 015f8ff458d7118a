package dev.stator.chaos.sim.check;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.jspecify.annotations.Nullable;

/** Keeps the first violation of a run. Later ones usually follow from it. */
public final class Violations {
  private @Nullable String first;

  public void report(String what) {
    if (first == null) {
      first = what;
    }
  }

  public void report(String what, Throwable cause) {
    var trace = new StringWriter();
    cause.printStackTrace(new PrintWriter(trace));
    report(what + ": " + trace);
  }

  public void check(boolean fine, String what) {
    if (!fine) {
      report(what);
    }
  }

  public @Nullable String first() {
    return first;
  }
}
