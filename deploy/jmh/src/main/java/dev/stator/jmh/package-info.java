/** JMH benchmarks of codecs, expressions and apply. Run them with {@code ./build jmh}. */
@NullMarked
package dev.stator.jmh;

import org.jspecify.annotations.NullMarked;
