/// Keeps content by digest on the nodes that need it (ADR 105). Start with [SharedContent]. A feature implements
/// [ContentUser] to say what it needs, and this package downloads, verifies, retries and cleans up.
@org.jspecify.annotations.NullMarked
package org.carrel.cluster.content;
