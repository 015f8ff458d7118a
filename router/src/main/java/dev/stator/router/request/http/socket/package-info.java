/** Reads a client's socket below HTTP and TLS. */
@NullMarked
package dev.stator.router.request.http.socket;

import org.jspecify.annotations.NullMarked;
