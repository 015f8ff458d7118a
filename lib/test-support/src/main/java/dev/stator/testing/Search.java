package dev.stator.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a {@link Soak} test that tries random cases for as long as it is allowed to, such as
 * fuzzing or a long chaos run. {@code ./build scenarios} omits it.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Soak
@Tag("search")
public @interface Search {}
