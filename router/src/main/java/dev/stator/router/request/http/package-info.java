/**
 * The HTTP front end. {@link dev.stator.router.request.http.HttpEndpoint} starts Netty's server,
 * and {@link dev.stator.router.request.http.HttpConnection} passes each request from an event loop
 * to a virtual thread, where the handlers block.
 */
@NullMarked
package dev.stator.router.request.http;

import org.jspecify.annotations.NullMarked;
