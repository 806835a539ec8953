/// The commands that call a running Carrel through its REST API, one class for each command. Start with
/// `CarrelCommand`, which lists them. The commands that start or set up a server are in `server.command`.
package org.carrel.cli;
