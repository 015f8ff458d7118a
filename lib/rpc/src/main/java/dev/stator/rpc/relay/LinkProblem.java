package dev.stator.rpc.relay;

import org.jspecify.annotations.Nullable;

/**
 * A faulty direct link from this process to a server.
 *
 * @param peer the ID of a storage node, or the address of a control plane member
 * @param address the peer's service address
 * @param relay the server that carries the calls instead, or null if none reaches the peer
 */
public record LinkProblem(
    String peer, String address, Kind kind, @Nullable String relay, long durationMillis) {
  /** The failure mode of the direct link. */
  public enum Kind {
    UNREACHABLE,
    /** Repeatedly slower than the path through the relay, as with packet loss. */
    SLOW
  }
}
