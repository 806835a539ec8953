/// Encrypts files in the age format, version 1 (<https://age-encryption.org/v1>), so that `age -d` can decrypt them
/// without Carrel. Start with `AgeOutputStream` and `AgeInputStream`.
package org.carrel.feature.backup.age;
