/** Unary gRPC calls between simulated processes, which are delayed, lost and repeated. */
@NullMarked
package dev.stator.chaos.sim.network;

import org.jspecify.annotations.NullMarked;
