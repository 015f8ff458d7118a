/** Accepts, reads and writes the sockets of clients, below HTTP and TLS. */
@NullMarked
package dev.stator.router.request.http.socket;

import org.jspecify.annotations.NullMarked;
