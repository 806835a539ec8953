/// Guards sockets and ports. `ContainerEngineProxy` and `RserverSocketRelay` relay connections to sockets that only
/// root can open, and `PrivatePorts` maintains the firewall rules.
package org.carrel.launch.root.network;
