package dev.stator.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a class that CI runs, and that checks further fixed cases in the soak tier through {@link
 * Tier#choose}. {@code ./build scenarios} runs it with those cases.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Tag("extended-in-soak")
public @interface ExtendedInSoak {}
