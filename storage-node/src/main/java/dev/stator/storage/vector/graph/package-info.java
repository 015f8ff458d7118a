/**
 * Builds, checks and searches HNSW graphs. It knows nothing of files or segments. Start at {@link
 * dev.stator.storage.vector.graph.GraphSearch}.
 */
@NullMarked
package dev.stator.storage.vector.graph;

import org.jspecify.annotations.NullMarked;
