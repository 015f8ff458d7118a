package dev.stator.client.experiment.run;

import dev.stator.client.experiment.lab.LabControl;
import dev.stator.client.experiment.plan.Experiment;
import dev.stator.client.experiment.timeline.EventKind;
import dev.stator.client.experiment.timeline.JobWatcher;
import dev.stator.client.experiment.timeline.TimelineRecorder;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.SingleNodeServer;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.client.support.discovery.Routers;
import dev.stator.model.settings.ClusterSettings;
import dev.stator.runtime.lifecycle.Closing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The servers of an experiment: a single node, a cluster, or two paired clusters. */
final class TemporaryDeployment implements AutoCloseable {
  private final Closing parts = new Closing();
  private final List<Region> regions = new ArrayList<>();
  private final List<JobWatcher> jobWatchers = new ArrayList<>();
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private final Experiment.Cluster layout;
  private final @Nullable Path logs;
  private final TimelineRecorder recorder;
  private final Consumer<String> progress;
  private final PairedRegions pairing;

  TemporaryDeployment(
      Experiment.Cluster layout,
      @Nullable Path logs,
      TimelineRecorder recorder,
      Consumer<String> progress) {
    this.layout = layout;
    this.logs = logs;
    this.recorder = recorder;
    this.progress = progress;
    this.pairing = parts.add(new PairedRegions(progress));
  }

  /** Starts the servers, and waits until they serve. */
  void start(Map<String, String> settings) throws IOException, InterruptedException {
    String first = layout.regions().getFirst();
    var strict = layout.strict();
    if (layout.singleNode()) {
      progress.accept("starting a single-node server");
      var flags = new ArrayList<>(List.of("--region=" + first));
      if (!settings.isEmpty()) {
        flags.add("--set=" + ClusterSettings.format(settings));
      }
      if (strict != null) {
        flags.addAll(List.of("--strict", "--strict-rules=" + strict));
      }
      var server = parts.add(SingleNodeServer.start(flags, process -> copyLog(first, process)));
      add(first, null, () -> List.of(server.process()));
      return;
    }
    var spec =
        ClusterSpec.standard(layout.controlPlanes(), layout.nodes(), layout.routers(), null)
            .withSettings(settings)
            .withLab();
    if (strict != null) {
      spec = spec.withStrict(strict);
    }
    if (layout.regions().size() == 1) {
      var cluster =
          parts.add(
              ThrowawayCluster.start(
                  spec.withRouterFlags(List.of("--region=" + first)),
                  progress,
                  process -> copyLog(first, process)));
      add(first, cluster, cluster::processes);
      return;
    }
    for (String name : layout.regions()) {
      progress.accept("starting " + name);
      var cluster = pairing.start(name, spec, process -> copyLog(name, process));
      add(name, cluster, cluster::processes);
    }
    pairing.pair(regions.getFirst().requireCluster(), regions.getLast().requireCluster());
  }

  private void add(
      String name, @Nullable ThrowawayCluster cluster, Supplier<List<ServerProcess>> processes) {
    var lab =
        parts.add(
            new LabControl(processes, cluster == null ? null : cluster.admin(), listener(name)));
    regions.add(new Region(name, cluster, processes, lab));
    if (cluster != null) {
      var jobs = parts.add(new JobWatcher(cluster.admin()::jobs, recorder, progress));
      jobs.start();
      jobWatchers.add(jobs);
    }
  }

  private LabControl.Listener listener(String region) {
    return new LabControl.Listener() {
      @Override
      public void leaderChanged(String text) {
        event(region, EventKind.ELECTION, text);
      }

      @Override
      public void becameReady(String text) {
        event(region, EventKind.READY, text);
      }

      @Override
      public void failed(String text) {
        // The log that the text names is about to be deleted, and is copied to the results.
        String failure = text.replaceFirst(" Its log is .*", "");
        failures.add(qualify(region, failure));
        event(region, EventKind.FAULT, failure);
      }
    };
  }

  /** Prints an event and adds it to the report. The region is empty if it concerns all. */
  void event(String region, EventKind kind, String text) {
    recorder.event(System.nanoTime(), kind, qualify(region, text));
    progress.accept(qualify(region, text));
  }

  /** Adds the region's name if there is more than one. */
  String qualify(String region, String text) {
    return layout.regions().size() == 1 || text.contains(region) ? text : region + ": " + text;
  }

  List<Region> regions() {
    return List.copyOf(regions);
  }

  Region region(String name) {
    return regions.get(layout.regions().indexOf(name));
  }

  PairedRegions pairing() {
    return pairing;
  }

  /** Returns the routers of all regions. */
  Routers routers() {
    return Routers.of(regions.stream().flatMap(region -> region.endpoints().stream()).toList());
  }

  /** Returns a sentence for each server that exited by itself or could not be restarted. */
  List<String> failures() {
    return List.copyOf(failures);
  }

  /** Records the jobs that have finished since the last poll. */
  void pollJobs() {
    jobWatchers.forEach(JobWatcher::poll);
  }

  /** Copies the servers' logs to a subdirectory for each region. */
  void copyLogs() {
    for (var region : regions) {
      region.processes().get().forEach(process -> copyLog(region.name(), process));
    }
  }

  private void copyLog(String region, ServerProcess process) {
    if (logs == null || !Files.exists(process.logFile())) {
      return;
    }
    try {
      Path copy = Files.createDirectories(logs.resolve(region)).resolve(process.id() + ".log");
      Files.copy(process.logFile(), copy, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      progress.accept("warning: cannot copy the log of " + process.name() + ": " + e);
    }
  }

  @Override
  public void close() {
    parts.close();
  }
}
