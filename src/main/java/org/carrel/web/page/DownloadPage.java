package org.carrel.web.page;

import java.util.Map;
import org.carrel.base.http.Answer;

/// The page of a document that browsers cannot show, such as a Word report. The page is served on the document's
/// origin, so it loads none of the portal's files.
final class DownloadPage {
    private static final String HTML = """
            <!doctype html>
            <html lang="%1$s">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta name="color-scheme" content="light dark">
            <meta http-equiv="refresh" content="0;url=%3$s">
            <title>%2$s</title>
            <main style="max-width: 36rem; margin: 20vh auto 0; padding: 1rem; font: 1rem/1.5 system-ui, sans-serif">
              <h1 style="font-size: 1.5rem; overflow-wrap: anywhere">%2$s</h1>
              <p>%4$s</p>
              <p><a href="%3$s" download>%5$s</a></p>
            </main>
            """;

    private DownloadPage() {}

    static Answer.Whole of(String fileName, String url, String language, Map<String, String> messages) {
        return Answer.html(
                200,
                HTML.formatted(
                        language,
                        PageWriter.escapeHtml(fileName),
                        PageWriter.escapeHtml(url),
                        messages.get("download.saving"),
                        messages.get("download.again")));
    }
}
