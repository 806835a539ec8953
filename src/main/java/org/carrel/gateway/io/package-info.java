/// Moves bytes between sockets with few copies and system calls, independently of HTTP. Start with `Transport`.
package org.carrel.gateway.io;
