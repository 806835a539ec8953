package org.carrel.feature.publishing.content;

import org.carrel.base.http.ServedTree;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.service.PublishRefusal;

/// Finds the files of static content.
public interface ContentFiles {
    /// Returns the one refusal for everything that is missing or that the caller may not see.
    static PublishRefusal notFound() {
        return new PublishRefusal(404, "the app or version does not exist, or you do not have access to it");
    }

    /// Returns the newest output of a built version, or else the files from its build. This method never blocks.
    ServedTree current(PublishedApp app, AppVersion version);
}
