package org.carrel.session;

import java.util.Optional;
import org.carrel.domain.session.End;

/// How far a start has come.
/// @param ahead starts in line before this one; 0 unless the stage is QUEUED
/// @param percent of its image; 0 unless the stage is FETCHING
/// @param end   when the stage is FAILED
public record Progress(Stage stage, int ahead, int percent, Optional<End> end) {
    public enum Stage {
        RESERVED,
        QUEUED,
        /// the image it comes in is on its way to the node
        FETCHING,
        STARTING,
        /// launched; not answering yet
        ANSWERING,
        READY,
        FAILED
    }

    public Progress(Stage stage, int ahead, Optional<End> end) {
        this(stage, ahead, 0, end);
    }

    public static Progress at(Stage stage) {
        return new Progress(stage, 0, Optional.empty());
    }
}
