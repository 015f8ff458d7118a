/** The operation that only strict mode has, and its additional rules for tables and replicas. */
@NullMarked
package dev.stator.router.request.operation.strict;

import org.jspecify.annotations.NullMarked;
