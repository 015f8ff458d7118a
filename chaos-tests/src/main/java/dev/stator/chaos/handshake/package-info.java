/** Checks that faults do not make the servers of a secure cluster repeat many TLS handshakes. */
@NullMarked
package dev.stator.chaos.handshake;

import org.jspecify.annotations.NullMarked;
