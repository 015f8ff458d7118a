/** The operations of strict mode, and its additional rules for tables and replicas. */
@NullMarked
package dev.stator.router.request.operation.strict;

import org.jspecify.annotations.NullMarked;
