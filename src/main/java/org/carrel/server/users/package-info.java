/// Coordinates work on user accounts across gateways. `ProviderLookupAssignment` selects the users whom this node
/// checks at their identity providers, and `SessionTokenRefresher` renews the access tokens in their sessions.
/// `RemoteUsersFiles` checks new names against other gateways' users files.
package org.carrel.server.users;
