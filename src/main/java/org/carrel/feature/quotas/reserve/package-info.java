/// Keeps one user from filling a disk for everybody, without any quota. Start with `DiskGuard`.
package org.carrel.feature.quotas.reserve;
