/// Installs the workbench, which is a pinned JupyterLab, for the demo and for `carrel setup` (ADR 131). Start with
/// `WorkbenchInstaller`.
package org.carrel.server.workbench;
