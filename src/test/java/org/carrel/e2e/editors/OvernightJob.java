package org.carrel.e2e.editors;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import java.nio.file.Path;
import org.carrel.support.Tables;

/// A student's script that is started in *My files*, and that needs the editor's packages in the morning.
record OvernightJob(ClassServer server, Origin origin, Editor editor, String student) {
    void start(Sitting sitting, Path morning) throws Exception {
        Language language = editor.language;
        String file = language == Language.R ? "night.R" : "night.py";
        sitting.shell("printf '%%s\\n' 'print(\"evening\")' '%s' 'print(%s)' 'print(%s)' >~/%s"
                .formatted(
                        language.waitFor(morning),
                        language.packageValue("own"),
                        language.packageValue("course"),
                        file));
        try (Page page = server.signIn(student, origin, "en", "/files")) {
            Tables.act(page, file, "Run as a job");
            page.selectOption("#job-app", editor.app);
            page.click("dialog button.primary");
            page.click("dialog a.primary");
            page.waitForURL("**/jobs");
            readLog(page);
        }
    }

    void assertFinished() {
        try (Page page = server.signIn(student, origin, "en", "/jobs")) {
            page.locator("tbody .c-exit:text-matches('[0-9]')").waitFor();
            assertThat(readLog(page)).containsOnlyOnce("evening").contains("own for", "course for");
            assertThat(Tables.column(page, "exit").allTextContents()).containsExactly("0");
        }
    }

    private static String readLog(Page page) {
        Tables.act(page.locator("tr[data-name]"), "Show log");
        return page.locator("dialog .log:has-text('evening')").textContent();
    }
}
