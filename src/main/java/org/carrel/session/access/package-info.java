/// The interfaces through which a gateway gets access to a session. Start with `Admission`, which checks an
/// `AccessRequest` and grants a `Lease`.
package org.carrel.session.access;
