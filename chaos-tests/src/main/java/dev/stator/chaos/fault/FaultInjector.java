package dev.stator.chaos.fault;

import dev.stator.chaos.fault.disk.FileDamage;
import dev.stator.chaos.fault.disk.IoMode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Injects process, network, clock and disk faults into named cluster members. Each takes effect
 * before its method returns. Network faults accumulate until {@link #heal}. Not thread-safe.
 */
public interface FaultInjector {
  /** Name of whoever runs the workload, as a member of the network. */
  String CLIENT = "client";

  /** SIGKILL. The kernel keeps the process's writes, even those that were not fsynced. */
  void kill(String member) throws IOException;

  /** Starts a killed member again, with the data it had. */
  void restart(String member) throws IOException;

  /** SIGSTOP: silent, but its connections stay. */
  void pause(String member) throws IOException;

  void resume(String member) throws IOException;

  /** Like {@link #resume}, but the member's clocks continue from where they were at its pause. */
  void resumeWithClocksBehind(String member) throws IOException;

  /** Steps the wall clock over the pauses that it has missed, as NTP would. */
  void correctWallClock(String member);

  /** Blocks all traffic to and from {@code member}. */
  void isolate(String member) throws IOException;

  /**
   * No packet passes between {@code side} and {@code other}; whoever is in neither reaches both.
   */
  void partition(Set<String> side, Set<String> other) throws IOException;

  /** Packets from {@code from} to {@code to} are lost; the other way they pass. */
  void oneWay(String from, String to) throws IOException;

  /** Limits what {@code member} can send, so that its packets queue up. */
  void slowLink(String member, int kilobitsPerSecond) throws IOException;

  /** Ends all cuts and limits. */
  void heal() throws IOException;

  /** Shifts the wall clock of {@code member}, also after a restart, but not its monotonic clock. */
  void skew(String member, Duration offset) throws IOException;

  /** Leaves no free byte on the disk of {@code member}. */
  void fillDisk(String member) throws IOException;

  void freeDisk(String member) throws IOException;

  /** Kills the members at the same moment, and discards the writes that they had not fsynced. */
  void cutPower(List<String> members) throws IOException;

  /** As {@link #cutPower}, and tears the end of each Raft log. Returns how many logs it tore. */
  int tearWrites(List<String> members, Random random) throws IOException;

  /** Damages one file of a killed member, and describes the change. */
  String damageFile(String member, FileDamage damage, Random random) throws IOException;

  /** Changes how the member's disk calls behave, also after a restart. */
  void setIo(String member, IoMode mode, int amount) throws IOException;

  /** Returns how many disk calls of all members {@link #setIo} has failed. */
  int ioErrors();

  /** Why this machine cannot do {@code kind}, or empty when it can. */
  String unable(FaultKind kind);
}
