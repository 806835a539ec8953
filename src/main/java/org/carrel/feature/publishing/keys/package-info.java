/// Lets published content call Carrel (ADR 114). `ContentEnvironment` gives each process its variables,
/// `IssuedKeys` ends a key with its process, and `ContentKeyIdentities` accepts the keys at a gateway.
package org.carrel.feature.publishing.keys;
