/** Parallel reads that fill the block cache before apply. Start at {@code RowPrefetcher}. */
@NullMarked
package dev.stator.storage.store.prefetch;

import org.jspecify.annotations.NullMarked;
