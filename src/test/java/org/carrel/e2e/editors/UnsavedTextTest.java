package org.carrel.e2e.editors;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.e2e.PortalSignInSteps;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// What happens to typed text in every editor when the sign-in expires, the network drops or the session stops.
/// `EditorSignInTest` covers the renewal of cookies, which needs control of the clock.
@Needs({Needs.Thing.ROOT, Needs.Thing.CHROMIUM})
@LongScenario("editors")
class UnsavedTextTest {
    private static final String TEXT = "typedbutnotsaved";

    private static ClassServer server;

    static Stream<Arguments> cases() {
        return Origin.withEditors();
    }

    @BeforeAll
    static void setUp() throws Exception {
        server = new ClassServer();
        server.setUp();
    }

    @AfterAll
    static void close() throws Exception {
        server.close();
    }

    /// Loading an editor is slow, so one page goes through all three events.
    @ParameterizedTest
    @MethodSource("cases")
    void the_toolbar_warns_and_the_page_keeps_its_text(Editor editor, Origin origin) throws Exception {
        String user = (editor + "." + origin).toLowerCase(Locale.ROOT);
        server.enroll(List.of(user));
        try (Sitting sitting = server.open(user, editor, origin, "")) {
            assertThat(sitting.evaluate("6 * 7")).isEqualTo("42");
            Page tab = sitting.page.context().pages().getLast();
            Sitting.withScreenshots(tab, () -> {
                focusDocument(sitting, editor, tab);
                tab.keyboard().type("#" + TEXT);
                signInAfterExpiry(sitting, tab, user);
                assertThat(sitting.shell("echo continues")).isEqualTo("continues");

                tab.context().setOffline(true);
                sitting.awaitNotice("Changes are not being saved");
                tab.context().setOffline(false);
                sitting.awaitNotice("Connected again");

                server.stop(sitting.id);
                sitting.awaitNotice("To copy them");
                Page next = tab.context().waitForPage(() -> tab.click("carrel-bar [data-act=again]"));
                server.stop(Sitting.awaitEditor(next, editor).id);
                assertThat(tab.getByText(TEXT).count()).isPositive();
                return null;
            });
        }
    }

    private static void focusDocument(Sitting sitting, Editor editor, Page tab) throws Exception {
        String document = switch (editor) {
            case JUPYTERLAB -> ".jp-Notebook:visible .cm-content";
            case NOTEBOOK -> ".cell .CodeMirror";
            case VSCODE -> {
                sitting.shell("touch ~/draft.txt");
                tab.click(".explorer-item:has-text('draft.txt')");
                yield ".editor-instance .monaco-editor";
            }
            case RSTUDIO -> {
                sitting.submit("file.create(\"draft.R\"); file.edit(\"draft.R\")");
                yield "#rstudio_source_text_editor";
            }
        };
        tab.locator(document).last().click();
    }

    /// Deletes the cookies that expire. The content host's record of its last user lasts a year.
    private static void signInAfterExpiry(Sitting sitting, Page tab, String user) throws Exception {
        tab.context()
                .clearCookies(
                        new BrowserContext.ClearCookiesOptions().setName(Pattern.compile("carrel_(portal|session)")));
        sitting.await("typing shows the sign-in card", () -> {
            tab.keyboard().press("Shift");
            return tab.locator("carrel-bar .veil").count() > 0;
        });
        sitting.awaitNotice("Keep this tab open");
        try (Page second = tab.context().waitForPage(() -> tab.click("carrel-bar [data-act=sign-in]"))) {
            PortalSignInSteps.submit(second, user);
            second.getByText("return to your editor").waitFor();
        }
        sitting.await("the first tab continues", () -> {
            // Every tab has the focus in the test browser, so the user's return is simulated.
            tab.evaluate("dispatchEvent(new Event('focus'))");
            return tab.locator("carrel-bar .veil").count() == 0;
        });
        assertThat(tab.getByText(TEXT).count()).isPositive();
    }
}
