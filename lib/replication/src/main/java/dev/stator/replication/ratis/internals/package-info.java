/**
 * Configures Ratis, lists its private fields that Stator uses, and checks them at start. The bridge
 * classes in {@code org.apache.ratis} use no other reflection. Decision 0007 gives the reason for
 * each.
 */
@NullMarked
package dev.stator.replication.ratis.internals;

import org.jspecify.annotations.NullMarked;
