package org.carrel.base.json;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Makes [Json] reject a record if a component is missing or null, unless that component is `@Nullable` or primitive.
/// On a class that is not a record, the annotation applies to the records that the class declares.
///
/// A component that is added to a released message must be `@Nullable`, because earlier versions do not send it.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface RequiredFields {}
