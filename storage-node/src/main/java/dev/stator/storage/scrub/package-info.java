/**
 * A node's part of the background scrub, and the majority decision between replicas whose running
 * digests differ (INV-7).
 */
@NullMarked
package dev.stator.storage.scrub;

import org.jspecify.annotations.NullMarked;
