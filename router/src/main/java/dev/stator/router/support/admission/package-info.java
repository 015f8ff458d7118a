/**
 * Admission control in a router. {@link dev.stator.router.support.admission.RouterAdmission} is
 * shared by all ports, and each client request has a {@link
 * dev.stator.router.support.admission.RequestPermit}.
 */
@NullMarked
package dev.stator.router.support.admission;

import org.jspecify.annotations.NullMarked;
