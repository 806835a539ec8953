/// One driver for each kind of app: how it is started, probed, proxied and stopped, and what counts as its use.
/// `KindDriver` is the contract; a new kind is one class, and a line in `server/KindRegistry`.
package org.carrel.session.kind;
