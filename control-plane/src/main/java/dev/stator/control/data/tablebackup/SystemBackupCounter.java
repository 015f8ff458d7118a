package dev.stator.control.data.tablebackup;

import dev.stator.archive.tablebackup.CountItems;
import dev.stator.archive.task.DataJobException;
import dev.stator.archive.task.TaskFailures;
import dev.stator.control.data.datajob.ControlService;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyFamily;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.proto.tablebackup.BackupRecords;
import dev.stator.rpc.node.DataTaskClient;
import dev.stator.runtime.concurrent.Parallel;
import dev.stator.runtime.retry.Poll;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the items in the backups of deleted tables. Such a backup is a base and later changes, so
 * its size is known only after storage nodes have merged them.
 *
 * <p>The smallest backup goes first. A new leader starts an unfinished count again.
 */
public final class SystemBackupCounter implements ControlService {
  private static final Logger LOG = LoggerFactory.getLogger(SystemBackupCounter.class);
  private static final Duration INTERVAL = Duration.ofMinutes(1);
  private static final Duration RETRY_DELAY = Duration.ofMinutes(10);
  private static final Duration TASK_RETRY_DELAY = Duration.ofSeconds(2);
  private static final int TASK_ATTEMPTS_MAX = 10;
  private static final int PARALLEL_TASKS = 4;

  @Override
  public void run(DataServices services) throws InterruptedException {
    var failedAtNanos = new HashMap<String, Long>();
    while (true) {
      var image = services.image();
      failedAtNanos.values().removeIf(at -> System.nanoTime() - at > RETRY_DELAY.toNanos());
      var next =
          BackupRecords.uncounted(image).stream()
              .filter(each -> each.status() != BackupRecord.Status.DAMAGED)
              .filter(each -> !failedAtNanos.containsKey(each.id()))
              .min(Comparator.comparingLong(each -> each.size().bytes()))
              .orElse(null);
      if (next == null || image.clusterVersion() < CountItems.SINCE_VERSION) {
        long before = recordBytes(image);
        services.map().await(later -> recordBytes(later) != before, INTERVAL);
        continue;
      }
      try {
        store(services, next.id(), count(services, next.id()));
      } catch (IOException | DataJobException e) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        LOG.info("The count of backup {} will be retried: {}", next.id(), TaskFailures.describe(e));
        failedAtNanos.put(next.id(), System.nanoTime());
      }
    }
  }

  /** Changes when a backup is added, and is cheap enough to read at every change of the map. */
  private static long recordBytes(ClusterImage image) {
    return image.propertySet().heapBytes(PropertyFamily.TABLE_BACKUPS);
  }

  private static BackupRecord.Size count(DataServices services, String id)
      throws IOException, InterruptedException {
    var store = services.stores().archive();
    String workPrefix = "jobs/" + services.image().clusterId() + "/count/";
    var items = new LongAdder();
    var bytes = new LongAdder();
    try {
      var parts =
          new BackupResolver(services, workPrefix)
              .resolve(id)
              .parts(store, services.keys(), workPrefix);
      Parallel.<IOException>run(
          parts.size(),
          PARALLEL_TASKS,
          i -> {
            var size = runTask(services, new CountItems(parts.get(i)));
            items.add(size.items());
            bytes.add(size.bytes());
          });
    } catch (IOException | DataJobException e) {
      store.deleteAll(workPrefix);
      throw e;
    }
    // Not after an interrupt, because the next leader uses the same prefix.
    store.deleteAll(workPrefix);
    return new BackupRecord.Size(items.sum(), bytes.sum());
  }

  private static BackupRecord.Size runTask(DataServices services, CountItems task)
      throws IOException, InterruptedException {
    var poll = Poll.of(Poll.NO_TIMEOUT, TASK_RETRY_DELAY);
    for (int attempt = 1; ; attempt++) {
      try {
        return services.tasks().runAnywhere(CountItems.TASK, task, DataTaskClient.Listener.NONE);
      } catch (IOException e) {
        if (attempt == TASK_ATTEMPTS_MAX || !poll.pause()) {
          throw e;
        }
      }
    }
  }

  private static void store(DataServices services, String id, BackupRecord.Size size)
      throws IOException, InterruptedException {
    while (true) {
      var image = services.image();
      var backup = BackupRecords.find(image, id);
      if (backup == null
          || services.change(List.of(BackupRecords.put(image, backup.withCount(size))))) {
        return;
      }
    }
  }
}
