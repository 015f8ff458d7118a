/**
 * The HTTP front end. {@link dev.stator.router.request.http.HttpEndpoint} serves each connection on
 * a virtual thread, where Netty's decoder parses the requests and the handlers block.
 */
@NullMarked
package dev.stator.router.request.http;

import org.jspecify.annotations.NullMarked;
