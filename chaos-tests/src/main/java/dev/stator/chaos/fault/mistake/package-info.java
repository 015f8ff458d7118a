/**
 * Makes an operator's mistakes on a running cluster, and undoes them. Start at {@link
 * dev.stator.chaos.fault.mistake.MistakeRunner}.
 */
@NullMarked
package dev.stator.chaos.fault.mistake;

import org.jspecify.annotations.NullMarked;
