/** Netty's server below HTTP: accepting, flow control, TLS and buffers. */
@NullMarked
package dev.stator.router.request.http.socket;

import org.jspecify.annotations.NullMarked;
