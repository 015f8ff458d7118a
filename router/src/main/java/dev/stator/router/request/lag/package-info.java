/**
 * Simulates DynamoDB's delays in strict mode: stale reads, transitional table statuses and old item
 * counts. All state is in one router's memory. Start at {@link
 * dev.stator.router.request.lag.StrictDelays}.
 */
@NullMarked
package dev.stator.router.request.lag;

import org.jspecify.annotations.NullMarked;
