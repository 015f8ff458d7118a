/** Probes the links to servers, and reaches a server through one of its peers if a link fails. */
@NullMarked
package dev.stator.rpc.relay;

import org.jspecify.annotations.NullMarked;
