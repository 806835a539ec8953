/// What `carrel publish` sends: a directory's files and a `manifest.json`, as the clients of Posit Connect pack them.
/// Begin with `Bundle`. Nothing here speaks to a server.
package org.carrel.cli.bundle;
