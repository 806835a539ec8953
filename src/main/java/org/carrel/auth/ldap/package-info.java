/// Signs users in against an LDAP directory (RFC 4511), such as OpenLDAP or Active Directory. Start with
/// `LdapProvider`. The LDAP library is in `lib/ldap`, outside the class path, so only `PasswordProvider` may load
/// this package.
package org.carrel.auth.ldap;
