package dev.stator.runtime.health;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The features of one process that report findings. Thread-safe. */
public final class FindingSources {
  /** The start of the message that quotes the exception of a source. */
  public static final String CHECK_FAILED = "The check could not run: ";

  private static final Logger LOG = LoggerFactory.getLogger(FindingSources.class);

  private record Source(Finding.Check check, Supplier<List<Finding>> findings) {}

  private final List<Source> sources = new CopyOnWriteArrayList<>();

  /**
   * Adds a source for the life of the process.
   *
   * @param check under which an exception of the source is reported
   * @param source returns the current problems; it is called from any thread and must not block
   */
  public void add(Finding.Check check, Supplier<List<Finding>> source) {
    sources.add(new Source(check, source));
  }

  /** Returns the current findings of all sources, within {@link FindingLimits}. */
  public List<Finding> collect() {
    var findings = new ArrayList<Finding>();
    for (var source : sources) {
      try {
        findings.addAll(source.findings().get());
      } catch (RuntimeException e) {
        UnexpectedExceptions.check("health-check", e);
        LOG.debug("The health check {} failed", source.check(), e);
        findings.add(
            source
                .check()
                .warning(
                    List.of(), CHECK_FAILED + e + ".", "If this persists, report it as a defect."));
      }
    }
    findings.addAll(UnexpectedExceptions.processFindings());
    return FindingLimits.apply(findings);
  }
}
