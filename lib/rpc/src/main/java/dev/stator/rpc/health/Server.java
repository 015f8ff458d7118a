package dev.stator.rpc.health;

import dev.stator.rpc.diagnostics.ClockReading;
import dev.stator.rpc.diagnostics.DiagnosticsClient;
import dev.stator.rpc.diagnostics.KnownRouter;
import dev.stator.rpc.diagnostics.ProcessFacts;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.net.Hosts;
import dev.stator.runtime.security.ProcessRole;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One server process, and what it answered.
 *
 * @param name a member ID, a node ID, or "router" and its API address
 * @param az empty except for storage nodes
 * @param address the service address, or a router's API address
 * @param raftAddress empty for routers
 * @param clock relative to the caller's clock; null if it could not be read
 */
public record Server(
    ProcessRole role,
    String name,
    String az,
    String address,
    String raftAddress,
    DiagnosticsClient.Answer answer,
    @Nullable ClockReading clock) {
  /** Describes a router. Its source address replaces a wildcard in its API address. */
  public static Server router(
      String apiAddress,
      String sourceIp,
      DiagnosticsClient.Answer answer,
      @Nullable ClockReading clock) {
    String address = KnownRouter.address(apiAddress, sourceIp);
    return new Server(ProcessRole.ROUTER, "router " + address, "", address, "", answer, clock);
  }

  public @Nullable ProcessFacts facts() {
    return answer instanceof DiagnosticsClient.Reported reported ? reported.facts() : null;
  }

  /** Whether the process may be running although it did not answer. */
  boolean timedOut() {
    return answer.equals(DiagnosticsClient.Unreachable.TIMED_OUT);
  }

  /** Returns what the features of the process report. */
  List<Finding> findings() {
    var facts = facts();
    return facts == null
        ? List.of()
        : facts.findings().stream()
            .map(each -> isAboutItself(each) ? each.withSubjects(List.of(name)) : each)
            .toList();
  }

  private boolean isAboutItself(Finding finding) {
    return finding.subjects().isEmpty()
        && (role != ProcessRole.CONTROL_PLANE || finding.check() == Finding.Check.EXCEPTIONS);
  }

  /** Returns the ID of its machine, or an empty string if that is unknown. */
  public String machine() {
    var facts = facts();
    return facts == null ? "" : facts.machine().id();
  }

  public static boolean isLoopback(String address) {
    return Hosts.isLocalOnly(Hosts.hostOf(address));
  }
}
