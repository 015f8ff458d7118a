/**
 * Decides whether a trigger may deliver now. The router decides this itself, because the control
 * plane of an open cluster accepts any trigger.
 */
@NullMarked
package dev.stator.router.delivery.trigger.permit;

import org.jspecify.annotations.NullMarked;
