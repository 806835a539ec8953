/// Passes listening sockets and open connections to a new Carrel process during a hot restart. They are passed as
/// file descriptors, so clients notice nothing. Start with `Predecessor` and `Successor`.
package org.carrel.gateway.restart;
