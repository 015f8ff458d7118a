package dev.stator.client;

import dev.stator.client.data.files.ExportCommand;
import dev.stator.client.data.files.ImportCommand;
import dev.stator.client.data.migrate.MigrateCommand;
import dev.stator.client.data.sql.SqlCommand;
import dev.stator.client.experiment.bench.BenchCommand;
import dev.stator.client.experiment.demo.DemoCommand;
import dev.stator.client.experiment.fault.EndDelaysCommand;
import dev.stator.client.experiment.fault.ExpireCommand;
import dev.stator.client.experiment.fault.FaultCommand;
import dev.stator.client.experiment.load.LoadCommand;
import dev.stator.client.experiment.result.command.ResultsCommand;
import dev.stator.client.experiment.run.ExperimentCommand;
import dev.stator.client.experiment.workload.command.WorkloadCommand;
import dev.stator.client.operate.access.AccessCommand;
import dev.stator.client.operate.admin.ClusterCommand;
import dev.stator.client.operate.admin.keys.KeysCommand;
import dev.stator.client.operate.advise.AdviseCommand;
import dev.stator.client.operate.bundle.SupportBundleCommand;
import dev.stator.client.operate.cache.CacheCommand;
import dev.stator.client.operate.doctor.DoctorCommand;
import dev.stator.client.operate.health.HealthCommand;
import dev.stator.client.operate.init.InitCommand;
import dev.stator.client.operate.kubernetes.KubernetesCommand;
import dev.stator.client.operate.region.RegionCommand;
import dev.stator.client.operate.slow.SlowRequestsCommand;
import dev.stator.client.operate.stream.StreamCommand;
import dev.stator.client.operate.tablebackup.BackupCommand;
import dev.stator.client.operate.top.InsightsCommand;
import dev.stator.client.operate.top.TopCommand;
import dev.stator.client.operate.trigger.TriggerCommand;
import dev.stator.client.operate.upgrade.UpgradeCommand;
import java.util.List;

/** The commands that the launcher offers besides the server roles. */
public final class ClientCommands {
  private ClientCommands() {}

  /** Command objects for picocli, each with its name, options and examples. */
  public static List<Object> all() {
    return List.of(
        new InitCommand(),
        new KubernetesCommand(),
        new ClusterCommand(),
        new HealthCommand(),
        new DoctorCommand(),
        new SupportBundleCommand(),
        new TopCommand(),
        new InsightsCommand(),
        new SlowRequestsCommand(),
        new AdviseCommand(),
        new CacheCommand(),
        new BackupCommand(),
        new KeysCommand(),
        new UpgradeCommand(),
        new DemoCommand(),
        new FaultCommand(),
        new ExpireCommand(),
        new EndDelaysCommand(),
        new BenchCommand(),
        new WorkloadCommand(),
        new ExperimentCommand(),
        new ResultsCommand(),
        new LoadCommand(),
        new ImportCommand(),
        new ExportCommand(),
        new MigrateCommand(),
        new SqlCommand(),
        new StreamCommand(),
        new TriggerCommand(),
        new RegionCommand(),
        new AccessCommand());
  }
}
