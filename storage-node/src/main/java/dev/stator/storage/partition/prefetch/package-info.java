/** Lists the rows that a log entry will read, so that the store can prefetch them. */
@NullMarked
package dev.stator.storage.partition.prefetch;

import org.jspecify.annotations.NullMarked;
