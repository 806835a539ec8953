/// Contains a driver for each kind of app, which defines how the app is started, probed, proxied and stopped, and
/// what counts as activity. Start with `KindDriver`. A new kind needs one class here and one line in `KindRegistry`.
package org.carrel.session.kind;
