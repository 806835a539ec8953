/// The commands that start a server or set up a machine, such as `up`, `check`, `join` and `service`. Start with
/// `UpCommand`.
package org.carrel.server.command;
