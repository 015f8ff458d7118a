package dev.stator.chaos.fault.schedule;

import dev.stator.chaos.fault.FaultInjector;
import dev.stator.chaos.fault.FaultKind;
import dev.stator.chaos.fault.disk.FileDamage;
import dev.stator.chaos.fault.disk.IoMode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** One fault with its targets. */
public sealed interface Fault {
  FaultKind kind();

  void inject(FaultInjector injector, ClusterProbe cluster)
      throws IOException, InterruptedException;

  void undo(FaultInjector injector) throws IOException;

  record Kill(FaultKind kind, List<String> members) implements Fault {
    @Override
    public void inject(FaultInjector injector, ClusterProbe cluster) throws IOException {
      kill(injector, members);
    }

    @Override
    public void undo(FaultInjector injector) throws IOException {
      restart(injector, members);
    }
  }

  record Pause(FaultKind kind, String member) implements Fault {
    @Override
    public void inject(FaultInjector injector, ClusterProbe cluster) throws IOException {
      injector.pause(member);
    }

    @Override
    public void undo(FaultInjector injector) throws IOException {
      injector.resume(member);
    }
  }

  /**
   * Pauses a router and a storage node, which can be one server, as a hypervisor does. The pause is
   * over when {@link #inject} returns, but their wall clocks stay behind until {@link #undo}.
   *
   * @param others are cut off from the two until shortly after the pause, as by TCP's backoff
   * @param atLeast the pause also lasts until the others have overwritten some items
   */
  record HiddenPause(String router, String node, List<String> others, Duration atLeast)
      implements Fault {
    private static final Duration RECONNECT_DELAY = Duration.ofSeconds(1);

    @Override
    public FaultKind kind() {
      return FaultKind.HIDDEN_PAUSE;
    }

    private List<String> members() {
      return router.equals(node) ? List.of(node) : List.of(node, router);
    }

    @Override
    public void inject(FaultInjector injector, ClusterProbe cluster)
        throws IOException, InterruptedException {
      cluster.readAcross(router, () -> pause(injector), () -> resume(injector));
    }

    private void pause(FaultInjector injector) throws IOException, InterruptedException {
      for (var member : members()) {
        injector.pause(member);
      }
      injector.partition(Set.copyOf(members()), Set.copyOf(others));
      Thread.sleep(atLeast);
    }

    private void resume(FaultInjector injector) throws IOException, InterruptedException {
      for (var member : members().reversed()) {
        injector.resumeWithClocksBehind(member);
      }
      Thread.sleep(RECONNECT_DELAY);
      injector.heal();
    }

    @Override
    public void undo(FaultInjector injector) {
      members().forEach(injector::correctWallClock);
    }
  }

  record Isolate(String member) implements Fault {
    @Override
    public FaultKind kind() {
      return FaultKind.ISOLATE;
    }

    @Override
    public void inject(FaultInjector injector, ClusterProbe cluster) throws IOException {
      injector.isolate(member);
    }

    @Override
    public void undo(FaultInjector injector) throws IOException {
      injector.heal();
    }
  }

  record Partition(List<String> side, List<String> other) implements Fault {
    @Override
    public FaultKind kind() {
      return FaultKind.PARTITION;
    }

    @Override
    public void inject(FaultInjector injector, ClusterProbe cluster) throws IOException {
      injector.partition(Set.copyOf(side), Set.copyOf(other));
    }

    @Override
    public void undo(FaultInjector injector) throws IOException {
      injector.heal();
    }
  }

  record OneWay(String from, List<String> to) implements Fault {
    @Override
    public FaultKind kind() {
      return FaultKind.ONE_WAY;
    }

    @Override
    public void inject(FaultInjector injector, ClusterProbe cluster) throws IOException {
      for (var receiver : to) {
        injector.oneWay(from, receiver);
      }
    }

    @Override
    public void undo(FaultInjector injector) throws IOException {
      injector.heal();
    }
  }

  record SlowLink(String member, int kilobitsPerSecond) implements Fault {
    @Override
    public FaultKind kind() {
      return FaultKind.SLOW_LINK;
    }

    @Override
    public void inject(FaultInjector injector, ClusterProbe cluster) throws IOException {
      injector.slowLink(member, kilobitsPerSecond);
    }

    @Override
    public void undo(FaultInjector injector) throws IOException {
      injector.heal();
    }
  }

  record FullDisk(String member) implements Fault {
    @Override
    public FaultKind kind() {
      return FaultKind.FULL_DISK;
    }

    @Override
    public void inject(FaultInjector injector, ClusterProbe cluster) throws IOException {
      injector.fillDisk(member);
    }

    @Override
    public void undo(FaultInjector injector) throws IOException {
      injector.freeDisk(member);
    }
  }

  /** Shifts wall clocks. With {@code atStart}, the members start with the wrong time. */
  record WrongClock(FaultKind kind, List<String> members, Duration offset, boolean atStart)
      implements Fault {
    @Override
    public void inject(FaultInjector injector, ClusterProbe cluster) throws IOException {
      if (atStart) {
        kill(injector, members);
      }
      for (var member : members) {
        injector.skew(member, offset);
      }
      if (atStart) {
        restart(injector, members);
        cluster.allowStart();
      }
    }

    @Override
    public void undo(FaultInjector injector) throws IOException {
      for (var member : members) {
        injector.skew(member, Duration.ZERO);
      }
    }
  }

  record PowerCut(List<String> members) implements Fault {
    @Override
    public FaultKind kind() {
      return FaultKind.POWER_CUT;
    }

    @Override
    public void inject(FaultInjector injector, ClusterProbe cluster) throws IOException {
      injector.cutPower(members);
    }

    @Override
    public void undo(FaultInjector injector) throws IOException {
      restart(injector, members);
    }
  }

  record TornWrite(List<String> members, long seed) implements Fault {
    @Override
    public FaultKind kind() {
      return FaultKind.TORN_WRITE;
    }

    @Override
    public void inject(FaultInjector injector, ClusterProbe cluster) throws IOException {
      cluster.log("tore " + injector.tearWrites(members, new Random(seed)) + " logs");
    }

    @Override
    public void undo(FaultInjector injector) throws IOException {
      restart(injector, members);
    }
  }

  /** Fails or delays disk calls. */
  record DiskIo(FaultKind kind, List<String> members, IoMode mode, int amount) implements Fault {
    @Override
    public void inject(FaultInjector injector, ClusterProbe cluster) throws IOException {
      for (var member : members) {
        injector.setIo(member, mode, amount);
      }
      if (mode == IoMode.FAIL_READ) {
        // A running process has all of this small data set in memory.
        restart(injector, members);
        cluster.allowStart();
      }
    }

    @Override
    public void undo(FaultInjector injector) throws IOException {
      for (var member : members) {
        injector.setIo(member, IoMode.NORMAL, 0);
      }
    }
  }

  /**
   * Damages a file of one member. The {@code lagging} members first miss some writes. They then
   * restart with the damaged member while the {@code absent} ones, which have the only intact
   * copies of those writes, are down. Both lists may be empty.
   */
  record DamagedFile(
      String member, FileDamage damage, List<String> lagging, List<String> absent, long seed)
      implements Fault {
    @Override
    public FaultKind kind() {
      return FaultKind.FILE_DAMAGE;
    }

    @Override
    public void inject(FaultInjector injector, ClusterProbe cluster) throws IOException {
      kill(injector, lagging);
      cluster.attemptWrites();
      injector.kill(member);
      kill(injector, absent);
      cluster.log(member + ": " + injector.damageFile(member, damage, new Random(seed)));
      injector.restart(member);
      restart(injector, lagging);
      cluster.allowStart();
    }

    @Override
    public void undo(FaultInjector injector) throws IOException {
      restart(injector, absent);
    }
  }

  private static void kill(FaultInjector injector, List<String> members) throws IOException {
    for (var member : members) {
      injector.kill(member);
    }
  }

  private static void restart(FaultInjector injector, List<String> members) throws IOException {
    for (var member : members) {
      injector.restart(member);
    }
  }
}
