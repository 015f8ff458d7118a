/**
 * {@code stator kubernetes}: the commands that the Helm chart runs. They check an upgrade, create
 * the Secrets, drain nodes before a scale-in, restart pods one at a time, and replace the volumes
 * of deleted machines (decision 0019). Start at {@code RolloutPlanner}.
 */
@NullMarked
package dev.stator.client.operate.kubernetes;

import org.jspecify.annotations.NullMarked;
