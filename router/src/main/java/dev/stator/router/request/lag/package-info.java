/**
 * Simulates replication lag in strict mode. {@link dev.stator.router.request.lag.ItemHistory} keeps
 * the earlier states of items, which reads return instead of the current ones.
 */
@NullMarked
package dev.stator.router.request.lag;

import org.jspecify.annotations.NullMarked;
