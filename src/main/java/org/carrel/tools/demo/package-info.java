/// Implements `carrel demo`, which runs one or more nodes with generated settings. Start with `DemoCommand`.
package org.carrel.tools.demo;
