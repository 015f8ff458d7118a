/**
 * Decides who votes and campaigns during a membership change, when a stalled leader resigns and how
 * long each role waits before an election, and logs elections. Uses no running Raft server.
 */
@NullMarked
package dev.stator.replication.ratis.election;

import org.jspecify.annotations.NullMarked;
