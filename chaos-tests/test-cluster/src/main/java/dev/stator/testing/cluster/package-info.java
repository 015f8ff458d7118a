/**
 * The fixtures of black-box tests. A {@link dev.stator.testing.cluster.TestCluster} owns the server
 * processes, and a {@link dev.stator.testing.cluster.TestClient} sends requests, commands and jobs
 * to them. They are not in test-support because they need the client module, whose own tests depend
 * on test-support.
 */
@NullMarked
package dev.stator.testing.cluster;

import org.jspecify.annotations.NullMarked;
