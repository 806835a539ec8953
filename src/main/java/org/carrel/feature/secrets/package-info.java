/// Stores personal secrets for a user's own editors and jobs (ADR 124). Start with `SecretsFeature`, and then read
/// `SecretDelivery` and `SecretStore`.
package org.carrel.feature.secrets;
