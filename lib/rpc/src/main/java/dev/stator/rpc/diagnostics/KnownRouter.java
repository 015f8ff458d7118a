package dev.stator.rpc.diagnostics;

import dev.stator.proto.wire.ListRoutersReply;
import dev.stator.runtime.net.Hosts;

/**
 * A router that has sent heartbeats to a member.
 *
 * @param instance identifies the latest process at this address
 * @param knownMillis since the first heartbeat from this address
 * @param silentMillis since the last one
 * @param stopped whether it has shut down cleanly
 */
public record KnownRouter(
    String address, long instance, long knownMillis, long silentMillis, boolean stopped) {
  /** Returns a router's API address, with its source address in place of a wildcard. */
  public static String address(String apiAddress, String sourceIp) {
    return Hosts.isWildcard(Hosts.hostOf(apiAddress))
        ? Hosts.authority(sourceIp, Hosts.portOf(apiAddress))
        : apiAddress;
  }

  /**
   * Like {@link #address}, but tells apart routers that listen on loopback on different machines.
   */
  public static String uniqueAddress(String apiAddress, String sourceIp) {
    String address = address(apiAddress, sourceIp);
    return Hosts.isLocalOnly(Hosts.hostOf(address)) && !Hosts.isLocalOnly(sourceIp)
        ? address + " on " + sourceIp
        : address;
  }

  /** Returns the address without what {@link #uniqueAddress} has added. */
  public String apiAddress() {
    return address.split(" ", 2)[0];
  }

  /** Combines two records of one router. A late heartbeat does not undo a shutdown. */
  public KnownRouter merge(KnownRouter other) {
    var latest = silentMillis < other.silentMillis ? this : other;
    return new KnownRouter(
        latest.address,
        latest.instance,
        Math.max(knownMillis, other.knownMillis),
        latest.silentMillis,
        instance == other.instance ? stopped || other.stopped : latest.stopped);
  }

  public ListRoutersReply.Known encode() {
    return ListRoutersReply.Known.newBuilder()
        .setAddress(address)
        .setInstance(instance)
        .setKnownMillis(knownMillis)
        .setSilentMillis(silentMillis)
        .setStopped(stopped)
        .build();
  }

  static KnownRouter decode(ListRoutersReply.Known message) {
    return new KnownRouter(
        message.getAddress(),
        message.getInstance(),
        message.getKnownMillis(),
        message.getSilentMillis(),
        message.getStopped());
  }
}
