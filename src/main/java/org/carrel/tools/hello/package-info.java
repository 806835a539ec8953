/// The built-in app, for machines without R: one small web server.
/// It knows nothing of the rest.
package org.carrel.tools.hello;
