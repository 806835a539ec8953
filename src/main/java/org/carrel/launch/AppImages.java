package org.carrel.launch;

import java.util.Optional;
import org.carrel.domain.app.App;

/// The capability of a launcher that starts sessions from images, which it may have to download first.
public interface AppImages {
    /// Returns the reason why a supported app cannot start now and what to do, or empty if it can start. This
    /// method may block briefly.
    Optional<String> problem(App app);

    /// Returns the version of the software that a new session of the app would run, such as the image ID behind a
    /// container tag. A warm session with a different version is outdated.
    ///
    /// If the software can change only together with the app's settings, the result is empty.
    Optional<String> contentVersion(App app);

    /// Downloads any missing files that the app's sessions need, such as a container image. The download can take
    /// minutes, and does not count toward a session's startup time.
    /// @throws LaunchException if the download fails
    void prepare(App app, ProgressListener progress) throws LaunchException, InterruptedException;

    interface ProgressListener {
        /// Reports the download progress. This method is not called if there is nothing to download.
        /// @param percent the progress, which never decreases
        void onProgress(int percent) throws InterruptedException;
    }
}
