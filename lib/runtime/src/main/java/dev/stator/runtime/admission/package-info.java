/**
 * Admission control for routers and storage nodes. Start with {@link
 * dev.stator.runtime.admission.AdmissionQueue}, which decides what runs next and what is refused.
 * {@link dev.stator.runtime.admission.AdmissionController} adds a limit on work in flight, for
 * callers that have no fixed number of threads or log entries. {@link
 * dev.stator.runtime.admission.BackgroundPacer} slows background work while there are requests.
 */
@NullMarked
package dev.stator.runtime.admission;

import org.jspecify.annotations.NullMarked;
