/** The operation that only strict mode has, and its additional rules for table definitions. */
@NullMarked
package dev.stator.router.request.operation.strict;

import org.jspecify.annotations.NullMarked;
