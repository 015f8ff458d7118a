/** The files that a partition's state machine opens: its store, and the key ID of its log. */
@NullMarked
package dev.stator.storage.partition.file;

import org.jspecify.annotations.NullMarked;
