/**
 * Detects a process that runs on an old copy of its data directory (INV-9), and a second process of
 * one storage node. Start with {@link dev.stator.rpc.directory.DirectoryCounters}.
 */
@NullMarked
package dev.stator.rpc.directory;

import org.jspecify.annotations.NullMarked;
