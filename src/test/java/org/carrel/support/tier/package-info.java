/// Assigns tests to tiers, which CONTRIBUTING.md describes. Start with `TiersTest`. `ResultRecorder` reports test
/// results to `./carrel test`.
package org.carrel.support.tier;
