/// The training run for the JVM's ahead-of-time cache, which makes Carrel start faster. Start with `WarmCommand`.
package org.carrel.tools.startupcache;
