/// The decisions of `cluster.content`: when to download ([DownloadSchedule]), whether to accept the bytes
/// ([PieceVerifier]), and what to delete ([ContentRetention]).
@org.jspecify.annotations.NullMarked
package org.carrel.domain.content;
