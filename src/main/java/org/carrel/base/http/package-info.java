/// The HTTP types that pages and the REST API use. Start with `Handler`, which turns a `Request` into an `Answer`.
/// The listener that calls the handlers is in `gateway`.
package org.carrel.base.http;
