package org.carrel.base.json;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Makes [Json] reject a record that has a missing or null component. `@Nullable` and primitive components are exempt.
/// On a class that is not a record, the annotation applies to the nested records.
///
/// If you add a component to a message that has already been released, make it `@Nullable`. Earlier Carrel versions do
/// not send it.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface RequiredFields {}
