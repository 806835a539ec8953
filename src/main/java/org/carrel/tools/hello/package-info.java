/// The built-in app for machines without R. `Hello` is a small web server that is independent of the rest of Carrel.
package org.carrel.tools.hello;
