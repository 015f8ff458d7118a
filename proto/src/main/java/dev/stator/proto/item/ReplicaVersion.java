package dev.stator.proto.item;

/**
 * Identifies the contents of a partition. Replicas with equal versions return equal pages.
 *
 * @param index of the last applied entry that had commands
 * @param digest of all changes up to that entry
 */
public record ReplicaVersion(long index, long digest) {}
