/// Maps a URL to its `Destination`, regardless of who sent the request. Start with `Addresses.locate`, which is the
/// only code that interprets the structure of host names and paths.
package org.carrel.domain.route;
