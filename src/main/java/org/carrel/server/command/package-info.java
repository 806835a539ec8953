/// Commands that start something or prepare a machine: `up`, `demo`, `check`, `import`, `join`, `service` and
/// others, one file each. `UpCommand` is the usual way in.
package org.carrel.server.command;
