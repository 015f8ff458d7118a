/** Keeps deleted rows from slowing down scans. */
@NullMarked
package dev.stator.storage.store.deletion;

import org.jspecify.annotations.NullMarked;
