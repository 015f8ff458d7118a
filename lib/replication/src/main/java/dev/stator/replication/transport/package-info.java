/**
 * Carries requests and replies between the processes of a Raft group over TCP, on the caller's
 * thread. It is independent of Raft's messages.
 *
 * <p>Start at {@link dev.stator.replication.transport.PeerClient}, and then at {@link
 * dev.stator.replication.transport.Lane}, which many groups share. Decision 0014 says why this is
 * not gRPC.
 */
@NullMarked
package dev.stator.replication.transport;

import org.jspecify.annotations.NullMarked;
