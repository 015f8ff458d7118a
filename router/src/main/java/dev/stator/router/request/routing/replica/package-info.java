/**
 * Chooses the replica for each attempt of a call, and estimates the replicas' clocks. Start at
 * ReplicaChoice.
 */
@NullMarked
package dev.stator.router.request.routing.replica;

import org.jspecify.annotations.NullMarked;
