/// The PAM helper, which checks passwords as root. Start with `PamMain`. PAM modules are third-party code that may
/// hang or crash, so the helper is a process of its own. It uses only this package and the JDK.
package org.carrel.auth.pam;
