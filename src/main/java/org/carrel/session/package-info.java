/// The interfaces by which agent, gateway, placement and pages meet without knowing each other.
/// `Node` is what one machine can be asked, near or far; `View` is what this node knows of all sessions.
package org.carrel.session;
