/**
 * Detects replicas of one group whose logs conflict, as they can after an old copy of a directory
 * has voted, and stops the group until an operator chooses one. Start with {@link
 * dev.stator.replication.ratis.history.HistoryGuard}. Keeps INV-9.
 */
@NullMarked
package dev.stator.replication.ratis.history;

import org.jspecify.annotations.NullMarked;
