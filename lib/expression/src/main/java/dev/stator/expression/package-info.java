/**
 * Expressions as clients write them: parsed once per text, then names and values resolved into the
 * model's trees. {@link dev.stator.expression.Expressions} is the entry point.
 */
@NullMarked
package dev.stator.expression;

import org.jspecify.annotations.NullMarked;
