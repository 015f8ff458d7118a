package dev.stator.runtime.cpu;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CpuLimitTest {
  @TempDir Path root;

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text + "\n");
  }

  @Test
  void theLowestLimitOfAV2GroupAndItsParentsApplies() throws IOException {
    write("proc/self/cgroup", "0::/pods/pod/container");
    write("sys/fs/cgroup/pods/cpu.max", "400000 100000");
    write("sys/fs/cgroup/pods/pod/cpu.max", "75000 50000");
    write("sys/fs/cgroup/pods/pod/cpu.stat", "usage_usec 9\nnr_periods 40\nnr_throttled 10");
    write("sys/fs/cgroup/pods/pod/container/cpu.max", "max 100000");

    var limit = CpuLimit.find(root);

    assertEquals(1.5, limit.cores());
    assertEquals(new CpuLimit.Periods(40, 10), limit.periods());
  }

  /** Without a cgroup namespace, a container sees the host's path, but its own group at the top. */
  @Test
  void aV1ContainerFindsItsLimitAtTheMountPoint() throws IOException {
    write("proc/self/cgroup", "5:cpuset:/other\n4:cpu,cpuacct:/pods/pod/container\n0::/");
    write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "25000");
    write("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000");
    write("sys/fs/cgroup/cpu/other/cpu.cfs_quota_us", "1000");
    write("sys/fs/cgroup/cpu/other/cpu.cfs_period_us", "100000");

    var limit = CpuLimit.find(root);

    assertEquals(0.25, limit.cores());
    assertEquals(new CpuLimit.Periods(0, 0), limit.periods());
  }

  @Test
  void thereIsNoLimitWithoutCgroupsOrWithoutAQuota() throws IOException {
    assertNull(CpuLimit.find(root));

    write("proc/self/cgroup", "1:cpu:/");
    write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "-1");
    write("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000");
    assertNull(CpuLimit.find(root));
  }
}
