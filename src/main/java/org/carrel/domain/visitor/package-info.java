/// Limits the number of concurrent visitors, who use apps without an account. Start with `VisitorQueue`, which
/// decides who is admitted and who waits.
package org.carrel.domain.visitor;
