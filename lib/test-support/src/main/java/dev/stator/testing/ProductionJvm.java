package dev.stator.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes {@code ./build scenarios} omit the quick-start options, which turn off the optimizing
 * compiler of the test JVM and its servers. Use it for a class whose scenarios compute for minutes,
 * or check behaviour that depends on the servers' own JVM options. The other tiers ignore it.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
public @interface ProductionJvm {}
