/** Runs blocking calls concurrently, and coordinates the work of threads. */
@NullMarked
package dev.stator.runtime.concurrent;

import org.jspecify.annotations.NullMarked;
