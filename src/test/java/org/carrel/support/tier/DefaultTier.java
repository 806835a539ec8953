package org.carrel.support.tier;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/// Adds a test to `./carrel test` although it is tagged `real`, `browser` or `slow`. Such tests otherwise run only in
/// the full tier. The tier has a time budget, so add a step to `JourneyTest` instead of using it on another test.
@Tag("default")
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface DefaultTier {}
