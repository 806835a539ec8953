/// Signs users in to the machine's accounts by asking the PAM helper. Start with `PamProvider`.
package org.carrel.auth.pam.client;
