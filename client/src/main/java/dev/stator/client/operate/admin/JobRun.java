package dev.stator.client.operate.admin;

import dev.stator.admin.AdminClient;
import dev.stator.admin.jobs.JobJson;
import dev.stator.admin.jobs.JobPoller;
import dev.stator.client.Guarded;
import dev.stator.client.operate.admin.membership.ZoneRiskOption;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import java.util.Locale;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Submits a job and reports its progress until it finishes. Shared by all job commands. */
final class JobRun {
  @Mixin private ClusterAddress cluster;

  @Option(
      names = "--no-wait",
      description = "Return as soon as the job is submitted. Track it with 'stator cluster jobs'.")
  private boolean noWait;

  @Option(names = "--json", description = "Print the job as JSON instead of progress messages.")
  private boolean json;

  /** Submits the job that {@code spec} returns, and returns the command's exit code. */
  int run(Function<AdminClient, JobSpec> spec) {
    return follow(admin -> admin.submit(spec.apply(admin)));
  }

  /** Like {@link #run(Function)}, for a job that may need the operator's confirmation. */
  int run(JobSpec spec, ZoneRiskOption zoneRisk) {
    return follow(admin -> zoneRisk.confirm(accept -> admin.submit(spec, accept)));
  }

  private interface Submission {
    JobRecord submit(AdminClient admin) throws InterruptedException;
  }

  private int follow(Submission submission) {
    return Guarded.run(() -> {
      try (var admin = cluster.connect()) {
        var job = submission.submit(admin);
        say("Job %d: %s%n", job.jobId(), job.spec().text());
        var last =
            noWait ? job : JobPoller.awaitCompletion(admin, job, step -> say("  %s%n", step));
        if (json) {
          System.out.print(JobJson.format(last));
        }
        return switch (last.state()) {
          case RUNNING -> 0;
          case DONE -> {
            say("Done in %s.%n", JobText.seconds(last));
            yield 0;
          }
          case FAILED -> {
            System.err.println("stator: job " + last.jobId() + " failed: " + last.why());
            yield 1;
          }
        };
      }
    });
  }

  private void say(String format, Object... arguments) {
    if (!json) {
      System.out.print(String.format(Locale.ROOT, format, arguments));
      System.out.flush();
    }
  }
}
