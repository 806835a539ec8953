/// The pages, routes and commands with which administrators add, invite and import users. Start with `UsersFeature`.
/// The users themselves are stored by the core, in `auth.registry`.
package org.carrel.feature.users;
