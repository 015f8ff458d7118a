/** Runs HAProxy or nginx with the files of {@code deploy/examples/proxy}. */
@NullMarked
package dev.stator.chaos.proxy;

import org.jspecify.annotations.NullMarked;
