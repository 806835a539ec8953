package org.carrel.launch;

import java.util.Optional;
import org.carrel.domain.app.App;

/// The capability of a launcher that starts sessions from images, which it may have to download first.
public interface AppImages {
    /// Returns the reason why a supported app cannot start now and what to do, or empty if it can start. This
    /// method may block briefly.
    Optional<String> problem(App app);

    /// Identifies the content from which new sessions start, if that can change while the settings stay the same.
    /// An example is the image to which a tag currently refers. Warm sessions with a different value are outdated.
    Optional<String> contentVersion(App app);

    /// Downloads what the app's sessions need, such as an image, if it is missing. This can take minutes and does
    /// not count as part of a start.
    /// @throws LaunchException if the download fails
    void prepare(App app, ProgressListener progress) throws LaunchException, InterruptedException;

    interface ProgressListener {
        /// Reports the download progress. This method is not called if there is nothing to download.
        /// @param percent the progress, which never decreases
        void onProgress(int percent) throws InterruptedException;
    }
}
