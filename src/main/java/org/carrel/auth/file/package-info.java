/// Signs users in against a file of hashed passwords, which is reloaded when it changes. Start with
/// `FileAuthenticator`, which is also a good model for a new sign-in method.
package org.carrel.auth.file;
