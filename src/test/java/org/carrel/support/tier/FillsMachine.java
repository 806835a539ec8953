package org.carrel.support.tier;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a test class that can keep two cores busy by itself, usually because it starts several nodes at once. Only
/// one such class runs at a time. Otherwise the nodes would miss heartbeats and report each other as failed.
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
public @interface FillsMachine {}
