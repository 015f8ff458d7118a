/**
 * Compiles the code of large reads before a restarted server reports that it is ready. Start at
 * {@link dev.stator.deploy.warmup.WarmUp}.
 */
@NullMarked
package dev.stator.deploy.warmup;

import org.jspecify.annotations.NullMarked;
