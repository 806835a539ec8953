package org.carrel.feature.publishing.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.carrel.support.Needs;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Which files of a report `keep-output.pl` publishes. `RenderersTest` uses the real renderers.
@Needs(Needs.Thing.PERL)
class OutputRuleTest {
    private RenderStep step;

    @BeforeEach
    void createJob(@TempDir Path directory) throws IOException {
        step = new RenderStep(directory);
        step.touch("report.Rmd", "private.csv");
        step.variables.put("CARREL_ENTRY", "report.Rmd");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<A title='1 > 0' HREF = 'img/a&amp;b.png?v=1#top'>",
                "<img alt src=./other/../img/a%26b.png>",
                "<img src='img\\a&#38;b.png'>",
                "<img srcset='data:image/png;base64,AA 1x, img/a&b.png 2x'>",
                "<section data-background-image='img/a&b.png'>",
                "<p style='background: url(&quot;img/a&b.png&quot;)'>",
                "<style>p { background: url( img/a&b.png ) }</style>",
                "<iframe srcdoc='&lt;img src=img/a%26b.png&gt;'>",
                "<script data-for=table>[\"<img src=\\\"img\\/a&b.png\\\">\"]</script>",
                "<textarea id=source>![](img/a&amp;b.png) `[](private.csv)`</textarea>"
            })
    void a_file_that_the_page_refers_to_is_kept(String html) throws Exception {
        step.touch("img/a&b.png");
        assertThat(keepPage(html)).isEmpty();
        assertThat(step.kept()).containsExactly("img/a&b.png", "report.html");
    }

    @Test
    void a_mention_of_a_file_does_not_publish_it() throws Exception {
        assertThat(keepPage("""
                <!-- <a href="private.csv"> --> <pre>&lt;a href="private.csv"&gt; url("private.csv")</pre>
                <script>'<a href="private.csv">'</script> <style>/* url(private.csv) */</style>
                <a title="href='private.csv'" href="https://example.org/private.csv"> <a href="./"> <a href="#a">
                """)).isEmpty();
        assertThat(step.kept()).containsExactly("report.html");
    }

    @Test
    void links_are_followed_through_pages_and_style_sheets() throws Exception {
        step.write("more/index.html", "<link href=a.css><a href=../report.html>");
        step.write("more/a.css", "@import 'b.css';");
        step.write("more/b.css", "p { background: url(../a%20b.png) }");
        step.touch("a b.png", "more/private.csv");
        assertThat(keepPage("<a href=more/>")).isEmpty();
        assertThat(step.kept())
                .containsExactly("a b.png", "more/a.css", "more/b.css", "more/index.html", "report.html");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            absent.csv     | true                      | does not exist
            ../outside.csv | true                      | does not exist in the report
            a.csv          | ln -s ../outside.csv a.csv | is outside
            up/outside.csv | ln -s .. up               | is outside
            .Renviron      | true                      | is a hidden file
            .git/config    | true                      | is a hidden file
            a.csv          | ln -s .Renviron a.csv     | is a hidden file
            carrel.yaml    | touch carrel.yaml         | contains the app
            a.html         | mkfifo a.html             | is not a regular file
            """)
    void a_refused_file_is_logged_even_if_it_is_declared(String name, String setup, String reason) throws Exception {
        step.touch("../outside.csv", ".Renviron", ".git/config");
        step.run(setup);
        step.write("report.html", "<a href='" + name + "'>");
        assertThat(keep("", "report.html", name)).contains("broken link in report.html: " + name + " " + reason);
        assertThat(step.kept()).containsExactly("report.html");
    }

    @Test
    void an_output_directory_follows_the_same_rule() throws Exception {
        step.write("out/index.html", "<a href=linked.csv>");
        step.touch("linked.csv", "out/a/b.csv", "out/.token", "../outside.csv", "manifest.json", "out/manifest.json");
        step.run("ln -s ../../outside.csv out/; ln -s a/b.csv out/latest.csv; ln -s .. out/up");
        keep("out", "index.html");
        assertThat(step.kept()).containsExactly("a/b.csv", "index.html", "latest.csv", "linked.csv");
    }

    @Test
    void a_working_copy_may_link_to_the_files_of_its_app() throws Exception {
        step.write("../large.mp4", "video");
        step.run("ln -s ../large.mp4 .");
        step.variables.put("CARREL_WORKING_COPY", "work");
        keepPage("<video src=large.mp4>");
        assertThat(step.read("large.mp4")).isEqualTo("video");
    }

    @Test
    void the_metadata_declares_output_files_and_attachments() throws Exception {
        step.touch("a\"b.csv", "c.csv", "d.csv");
        step.write(".output_metadata.json", """
                {"rsc_email_body_text": "\\"rsc_output_files\\": \\"private.csv\\" \\\\", "other": [1.5, null, {}],
                 "rsc_output_files": ["a\\"b.csv", ""], "rsc_email_attachments": "\\u0063.csv",
                 "emails": [{"attachments": ["d.csv"]}]}""");
        assertThat(keepPage("")).isEmpty();
        assertThat(step.kept()).containsExactly(".metadata.json", "a\"b.csv", "c.csv", "d.csv", "report.html");
    }

    @Test
    void the_attachment_of_a_personal_email_is_not_published() throws Exception {
        step.touch("out/index.html", "out/private.csv");
        step.write("out/.output_metadata.json", """
                {"emails": [{"recipients": ["ada@lab.example"], "attachments": ["private.csv"]}]}""");
        keep("out", "index.html");
        assertThat(step.kept()).containsExactly(".metadata.json", "index.html");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_source_is_kept_only_if_the_report_shows_its_code(boolean isShown) throws Exception {
        String chunk = "```{r}\r\n#| label: a\r\nmargin <- 17\r\n```\r\n";
        step.write("report.Rmd", chunk + "```{r child='part.Rmd'}\n```\n");
        step.write("part.Rmd", chunk);
        step.write("report.ipynb", "{\"cells\": [{\"source\": [\"margin <- 17\\n\"], \"cell_type\": \"code\"}]}");
        step.write("exercise.Rmd", chunk);
        step.run("ln -s report.Rmd alias.txt");
        keepPage("<a href=report.Rmd><a href=part.Rmd><a href=report.ipynb><a href=alias.txt><a href=exercise.Rmd>"
                + (isShown ? "<pre class=r><code>margin <span>&lt;-</span> 17</code></pre>" : ""));
        if (isShown) assertThat(step.kept()).contains("report.Rmd", "part.Rmd", "report.ipynb", "alias.txt");
        else assertThat(step.kept()).containsExactly("exercise.Rmd", "report.html");
    }

    @ParameterizedTest
    @CsvSource({"a.png, report.html", "../a.png, docs/report.html"})
    void a_page_stays_in_its_directory_only_if_its_links_need_that(String link, String page) throws Exception {
        step.touch("a.png", "docs/a.png");
        step.write("docs/report.html", "<img src=" + link + ">");
        keep("", "docs/report.html");
        assertThat(step.kept()).containsExactly("a.png", page);
        assertThat(step.read(".entry")).isEqualTo(page + "\n");
    }

    @Test
    void the_list_of_broken_links_is_limited() throws Exception {
        step.run("seq -f '<a href=%g>' 150 >report.html");
        assertThat(keep("", "report.html")).hasLineCount(101).endsWith("50 more warnings are not shown.\n");
    }

    private String keepPage(String html) throws IOException {
        step.write("report.html", html);
        return keep("", "report.html");
    }

    private String keep(String... lines) throws IOException {
        step.write("../rendered", String.join("\n", lines));
        return step.run("perl ../scripts/keep-output.pl rmarkdown <../rendered");
    }
}
