/** Scenarios in which a cluster must keep serving, or recover by itself, when it lacks CPU. */
@NullMarked
package dev.stator.api.recovery;

import org.jspecify.annotations.NullMarked;
