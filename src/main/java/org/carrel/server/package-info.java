/// Opens the components of a node in order, and closes them in reverse. Start with `Server`. Optional features plug
/// in through `Feature`, and `KindRegistry` lists the kinds of apps.
package org.carrel.server;
