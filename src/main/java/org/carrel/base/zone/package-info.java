/// Lets `java.time` use the system's time zone rules when they are newer than Java's. Start with `Tzdata`.
@org.jspecify.annotations.NullMarked
package org.carrel.base.zone;
