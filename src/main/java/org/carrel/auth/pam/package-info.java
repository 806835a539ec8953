/// Signs users in to the machine's accounts through PAM. Start with `PamProvider`. PAM modules are third-party code
/// that needs root and may hang or crash, so `PamProcess` runs them in a separate process, whose entry point is
/// `PamMain`.
package org.carrel.auth.pam;
