/// Files encrypted in the age format, version 1 (<https://age-encryption.org/v1>), so that they can be opened without
/// Carrel: `age -d`. Begin with `AgeOutputStream` and `AgeInputStream`.
package org.carrel.feature.backup.age;
