package dev.stator.model.cluster;

/**
 * The control plane's record of a job. It is kept for a while after the job has ended.
 *
 * @param jobId rises from job to job
 * @param origin what created it, for example "job 7", or empty if it was submitted directly
 * @param reason why the balancer submitted it, {@link #ZONE_RISK_ACCEPTED}, or empty
 * @param progress a short status for the operator
 * @param why it failed; empty unless it did
 * @param createdMillis milliseconds since 1970
 * @param finishedMillis milliseconds since 1970; 0 while it runs
 */
public record JobRecord(
    long jobId,
    JobSpec spec,
    String origin,
    String reason,
    State state,
    String progress,
    String why,
    long createdMillis,
    long finishedMillis) {

  /** Starts the origin of the balancer's jobs. A space and the name of a rule follow. */
  public static final String BALANCER = "balancer";

  /** Starts the origin of a table's pre-split jobs. The table's key follows. */
  public static final String PRESPLIT = "table ";

  /** The reason of a drain or move that may let one zone stop a partition. It is stored. */
  public static final String ZONE_RISK_ACCEPTED =
      "The operator accepted the risk of a zone's loss.";

  public enum State {
    RUNNING,
    DONE,
    FAILED
  }

  /** Returns a job that has just been accepted. */
  public static JobRecord of(
      long jobId, JobSpec spec, String origin, String reason, long createdMillis) {
    return new JobRecord(jobId, spec, origin, reason, State.RUNNING, "", "", createdMillis, 0);
  }

  /** Returns a job without a reason that has just been accepted. */
  public static JobRecord of(long jobId, JobSpec spec, String origin, long createdMillis) {
    return of(jobId, spec, origin, "", createdMillis);
  }

  /** Returns whether the balancer submitted the job. */
  public boolean automatic() {
    return origin.startsWith(BALANCER);
  }

  /** Returns the balancer's rule that planned the job, such as REBUILD, or an empty string. */
  public String rule() {
    return automatic() ? origin.substring(BALANCER.length()).strip() : "";
  }

  public boolean acceptsZoneRisk() {
    return reason.equals(ZONE_RISK_ACCEPTED);
  }

  public boolean runs() {
    return state == State.RUNNING;
  }

  public JobRecord withProgress(String progress) {
    return new JobRecord(
        jobId, spec, origin, reason, state, progress, why, createdMillis, finishedMillis);
  }

  /** The same job at its end, DONE or FAILED. */
  public JobRecord ended(State state, String why, long finishedMillis) {
    return new JobRecord(
        jobId, spec, origin, reason, state, progress, why, createdMillis, finishedMillis);
  }
}
