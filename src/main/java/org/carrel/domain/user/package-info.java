/// Users' names and accounts, and the scopes that a credential grants. Start with `Principal` and `AccountId`.
/// Authentication itself is in `auth`.
package org.carrel.domain.user;
