package dev.stator.chaos.sim;

import dev.stator.chaos.sim.check.Violations;
import dev.stator.replication.simulation.Simulation;
import dev.stator.runtime.health.UnexpectedExceptions;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * Receives the servers' log during a trial. An unexpected exception in background work, which a
 * server would log and survive, is a violation.
 */
final class TrialLog extends Handler {
  private final Logger logger = Logger.getLogger("dev.stator");
  private final Simulation simulation;
  private final Violations violations;
  private final UnexpectedExceptions exceptions;
  private final boolean prints;

  TrialLog(Simulation simulation, Violations violations, boolean prints) {
    this.simulation = simulation;
    this.violations = violations;
    this.prints = prints;
    exceptions = new UnexpectedExceptions(simulation::nowNanos);
    exceptions.install();
    logger.setLevel(prints ? Level.INFO : Level.SEVERE);
    logger.setUseParentHandlers(false);
    logger.addHandler(this);
  }

  @Override
  public void publish(LogRecord record) {
    if (record.getLoggerName().equals(UnexpectedExceptions.class.getName())) {
      violations.report(record.getMessage(), record.getThrown());
    }
    if (prints) {
      System.out.printf(
          "%8.3f %s: %s%s%n",
          (double) simulation.nowNanos() / 1e9,
          Thread.currentThread().getName(),
          record.getMessage(),
          record.getThrown() == null ? "" : ": " + record.getThrown());
    }
  }

  @Override
  public void flush() {}

  @Override
  public void close() {
    logger.removeHandler(this);
    logger.setUseParentHandlers(true);
    logger.setLevel(null);
    exceptions.uninstall();
  }
}
