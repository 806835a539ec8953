/// Reads a user's identity from the headers of a trusted proxy that has signed the user in. Start with
/// `HeaderProviders`.
package org.carrel.auth.header;
