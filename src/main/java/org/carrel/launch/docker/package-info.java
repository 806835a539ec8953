/// Runs sessions in containers on the node's own Docker Engine. Start with `DockerLauncher`, which reaches the engine
/// only through `ContainerEngineProxy`.
package org.carrel.launch.docker;
