package org.carrel.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// What the consoles of all pages of a browser show as errors. None is let pass but those that a test names, one by
/// one. Source: docs/adr/0005-pages-without-a-framework.md.
public final class ConsoleErrors {
    private static final Pattern FAILED =
            Pattern.compile("Failed to load resource: the server responded with a status of (\\d+) .*");

    private final List<String> seen = new ArrayList<>();
    private final List<String> named = new ArrayList<>();

    public BrowserContext watch(BrowserContext context) {
        context.onWebError(thrown -> seen.add(thrown.error()));
        context.onConsoleMessage(said -> {
            if (said.type().equals("error"))
                seen.add(FAILED.matcher(said.text()).replaceFirst("$1") + " at "
                        + said.location().replaceFirst(":0:0$", ""));
        });
        return context;
    }

    /// One visit of this address is refused, about which the browser writes one line.
    public void refused(int status, String url) {
        named.add(status + " at " + url);
    }

    public void add(String complaint) {
        seen.add(complaint);
    }

    /// Forgets all, for the next test.
    public void assertNoOthers() {
        List<String> others = new ArrayList<>(seen);
        named.forEach(others::remove);
        seen.clear();
        named.clear();
        assertThat(others).as("errors in the console").isEmpty();
    }
}
