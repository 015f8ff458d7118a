package dev.stator.storage.heat;

import dev.stator.model.heat.NodeHeat;
import dev.stator.runtime.cpu.CpuMeter;
import dev.stator.runtime.file.DiskSpace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures CPU use, memory and the data directory's disk. Used by one thread. */
final class MachineLoad {
  private static final Logger LOG = LoggerFactory.getLogger(MachineLoad.class);

  private final Path folder;
  private final CpuMeter meter = CpuMeter.ofProcess();
  private final ProcessMeter process = new ProcessMeter();

  MachineLoad(Path folder) {
    this.folder = folder;
  }

  NodeHeat measure(String nodeId, Map<Long, Long> replicaBytes) {
    var cpu = meter.measure();
    try {
      var disk = DiskSpace.measure(folder);
      return new NodeHeat(
          nodeId,
          cpu.process(),
          cpu.busy(),
          disk.totalBytes() - disk.usableBytes(),
          disk.totalBytes(),
          replicaBytes,
          process.measure());
    } catch (IOException e) {
      LOG.debug("Cannot measure the disk at {}", folder, e);
      return new NodeHeat(nodeId, cpu.process(), cpu.busy(), 0, 0, replicaBytes, process.measure());
    }
  }
}
