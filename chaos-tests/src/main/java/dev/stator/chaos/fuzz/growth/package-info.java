/**
 * Generates requests, legal and illegal, in which one dimension grows. Start at {@link
 * dev.stator.chaos.fuzz.growth.GrowingRequests}. It does no I/O. No request names an address other
 * than {@link dev.stator.chaos.fuzz.growth.Request.Variable#URL}.
 */
@NullMarked
package dev.stator.chaos.fuzz.growth;

import org.jspecify.annotations.NullMarked;
