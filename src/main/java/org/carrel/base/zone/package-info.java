/// Lets `java.time` use the system's time zone rules when they are newer than Java's. Start with `SystemZoneRules`.
@org.jspecify.annotations.NullMarked
package org.carrel.base.zone;
