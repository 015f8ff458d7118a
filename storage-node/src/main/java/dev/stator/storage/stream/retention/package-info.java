/**
 * Decides when stream records expire. Start at {@link
 * dev.stator.storage.stream.retention.StreamSweeper}.
 */
@NullMarked
package dev.stator.storage.stream.retention;

import org.jspecify.annotations.NullMarked;
