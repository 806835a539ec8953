package org.carrel.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Collects the console errors of all pages of a browser. Every error fails the test, unless the test has declared that
/// it expects that error. See docs/adr/0005-pages-without-a-framework.md.
public final class ConsoleErrors {
    private static final Pattern FAILED =
            Pattern.compile("Failed to load resource: the server responded with a status of (\\d+) .*");

    private final List<String> seen = new ArrayList<>();
    private final List<String> expected = new ArrayList<>();

    public BrowserContext watch(BrowserContext context) {
        context.onWebError(thrown -> seen.add(thrown.error()));
        context.onConsoleMessage(message -> {
            if (message.type().equals("error"))
                seen.add(FAILED.matcher(message.text()).replaceFirst("$1") + " at "
                        + message.location().replaceFirst(":0:0$", ""));
        });
        return context;
    }

    /// Expects one console error for a request to this URL that fails with this status.
    public void expectFailure(int status, String url) {
        expected.add(status + " at " + url);
    }

    public void add(String complaint) {
        seen.add(complaint);
    }

    /// Asserts that there were no unexpected errors, and resets the collector for the next test.
    public void assertNoOthers() {
        List<String> others = new ArrayList<>(seen);
        expected.forEach(others::remove);
        seen.clear();
        expected.clear();
        assertThat(others).as("errors in the console").isEmpty();
    }
}
