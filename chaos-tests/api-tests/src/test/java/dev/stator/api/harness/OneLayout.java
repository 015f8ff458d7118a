package dev.stator.api.harness;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * A conformance test that only the soak tier repeats on the secure cluster with one partition,
 * because it takes long there and its subject does not depend on the layout.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Tag("one-layout")
public @interface OneLayout {}
