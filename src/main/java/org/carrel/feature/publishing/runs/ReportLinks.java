package org.carrel.feature.publishing.runs;

import java.net.URI;
import java.util.Map;
import org.carrel.feature.publishing.model.Output;
import org.carrel.feature.publishing.model.PublishedApp;

/// The URLs in the emails about a report.
public record ReportLinks(URI portal, PublishedApp app) {
    public static final String REPORTS_PAGE = "/reports";

    public String newestOutput() {
        return resolve("/content/" + app.guid() + "/");
    }

    public String subscription() {
        return resolve(REPORTS_PAGE + "/" + app.guid());
    }

    /// Returns the environment variables from which blastula and Quarto write the footer of an email.
    public Map<String, String> variables(Run run) {
        return Map.of(
                "RSC_REPORT_URL",
                newestOutput(),
                "RSC_REPORT_RENDERING_URL",
                resolve("/app/" + app.app() + "/" + Output.sessionNameOf(run.id())),
                "RSC_REPORT_SUBSCRIPTION_URL",
                subscription());
    }

    private String resolve(String path) {
        return portal.resolve(path).toString();
    }
}
