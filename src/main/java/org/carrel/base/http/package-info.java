/// Requests, answers and handlers, as pages and the REST interface are written against them.
/// The listener behind them is in `gateway`.
package org.carrel.base.http;
