/** Chooses the replica for a read that any replica can answer. Start at ReplicaSelector. */
@NullMarked
package dev.stator.router.request.routing.replica;

import org.jspecify.annotations.NullMarked;
