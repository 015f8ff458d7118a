/** Runs system programs. */
@NullMarked
package dev.stator.chaos.shell;

import org.jspecify.annotations.NullMarked;
