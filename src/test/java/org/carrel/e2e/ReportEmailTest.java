package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.mail.Multipart;
import jakarta.mail.Part;
import jakarta.mail.Session;
import jakarta.mail.internet.MimeMessage;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import org.carrel.base.json.Json;
import org.carrel.feature.publishing.schedules.RunDetails;
import org.carrel.support.Needs;
import org.carrel.support.SmtpServer;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Runs reports with parameters, and receives the emails that the real blastula and Quarto write.
@LongScenario("report-email")
@Needs(Needs.Thing.ROOT)
class ReportEmailTest {
    /// Would fail the run, or arrive changed, if R, YAML or a shell evaluated it.
    private static final String CODE = "!expr stop('x') `r stop()` $(false) \"); stop(\" é";

    private static final String PARAMETERS = "params: {level: 1, note: none}";
    private static final String WRITE_NOTE = "cat(params$note, file = 'note.txt')";

    private static SmtpServer smtp;
    private static RunningCarrel carrel;
    private static PublishClient owner;

    @BeforeAll
    static void start() throws Exception {
        smtp = new SmtpServer(Optional.empty());
        carrel = RunningCarrel.prepared(
                "mail: {server: \"smtp://127.0.0.1:%d\", from: carrel@lab.example}\n".formatted(smtp.port()));
        // Only this server sees the R that has blastula.
        carrel.commandPrefix = List.of(
                "unshare",
                "--mount",
                "sh",
                "-ec",
                "mkdir -p /opt/R; mount -t tmpfs -o mode=755 none /opt/R; ln -s \"$0\" /opt/R/4.4; exec \"$@\"",
                System.getProperty("carrel.r"));
        carrel.startAgain();
        owner = PublishClient.of(carrel, "admin");
        carrel.send("ben", "POST", "/api/v1/report-address", Json.text(Map.of("address", "ben@lab.example")));
        String code = email(0).getContent().toString().split("confirm=", 2)[1].strip();
        carrel.send("ben", "POST", "/api/v1/report-address/confirmation", Json.text(Map.of("code", code)));
    }

    @AfterAll
    static void stop() throws Exception {
        carrel.close();
        smtp.close();
    }

    @Test
    void blastula_writes_or_suppresses_the_email() throws Exception {
        String guid = publish(
                "blastula",
                "rmd-static",
                Map.of("index.Rmd", """
    ---
    title: River
    %s
    ---
    ```{r}
    %s
    email <- blastula::render_connect_email("_email.Rmd")
    blastula::attach_connect_email(email, paste("Flood", params$level), "note.txt", attach_output = TRUE)
    if (params$level < 3) blastula::suppress_scheduled_email()
    ```
    """.formatted(PARAMETERS, WRITE_NOTE), "_email.Rmd", """
    ---
    output: blastula::blastula_email
    ---
    The river is high.
    ```{r picture, echo=FALSE}
    plot(1:3)
    ```
    """));
        assertThat(floodEmail(guid)).containsKey("index.html");
    }

    @Test
    void quarto_writes_or_suppresses_the_email() throws Exception {
        String guid = publish("quarto", "quarto-static", Map.of("index.qmd", """
    ---
    format: email
    email-attachments: [note.txt]
    %s
    ---
    `r %s`

    ::: {.email}
    ::: {.recipients}
    ada@lab.example
    :::
    Only for Ada.
    :::

    ::: {.email}
    ::: {.subject}
    Flood `r params$level`
    :::
    ::: {.email-scheduled}
    `r params$level >= 3`
    :::
    The river is high.
    ```{r, echo=FALSE}
    plot(1:3)
    ```
    :::
    """.formatted(PARAMETERS, WRITE_NOTE)));
        assertThat(floodEmail(guid)).doesNotContainKey("index.html");
    }

    /// Runs the report at a low and a high level, and returns the parts of the only email.
    private static Map<String, String> floodEmail(String guid) throws Exception {
        int before = smtp.mails().size();
        assertThat(run(guid, 2)).contains("sends no email");
        assertThat(run(guid, 10)).doesNotContain("Carrel ignores");
        MimeMessage email = email(before);
        Map<String, String> parts = partsOf(email);
        assertThat(email.getSubject()).isEqualTo("Flood 10");
        assertThat(parts.get("text/html"))
                .contains("The river is high.", "cid:img1.png", carrel.portal() + "/reports/" + guid)
                .doesNotContain("example.com");
        assertThat(parts.get("img1.png")).contains("PNG", "IEND");
        assertThat(parts.get("note.txt")).isEqualTo(CODE);
        return parts;
    }

    private static String publish(String name, String mode, Map<String, String> sources) throws Exception {
        String guid = owner.create(name);
        Map<String, String> files = new HashMap<>(sources);
        Map<String, Object> manifest =
                new HashMap<>(Map.of("version", 1, "platform", "4.4.3", "metadata", Map.of("appmode", mode)));
        if (name.equals("quarto")) manifest.put("quarto", Map.of("engines", List.of("knitr")));
        files.put("manifest.json", Json.text(manifest));
        PublishClient.TaskResult result = owner.publish(guid, files);
        assertThat(result.error()).as(String.join("\n", result.lines())).isEmpty();
        owner.permit(guid, "ben", "viewer");
        assertThat(carrel.send("ben", "POST", "/api/v1/reports/" + guid + "/subscription", "")
                        .statusCode())
                .isEqualTo(204);
        return guid;
    }

    private static String run(String guid, int level) throws Exception {
        RunDetails details =
                CustomRuns.await(carrel, guid, CustomRuns.start(owner, guid, Map.of("level", level, "note", CODE)));
        String log = String.join("\n", details.lines());
        assertThat(details.run().error()).as(log).isNull();
        return log;
    }

    private static MimeMessage email(int index) throws Exception {
        RunningCarrel.await("an email", () -> smtp.mails().size() > index);
        return new MimeMessage(
                Session.getInstance(new Properties()),
                new ByteArrayInputStream(smtp.mails().get(index).getBytes(StandardCharsets.UTF_8)));
    }

    /// Returns the files by name, and the bodies by media type.
    private static Map<String, String> partsOf(Part part) throws Exception {
        if (!part.isMimeType("multipart/*"))
            return Map.of(
                    Objects.requireNonNullElse(
                            part.getFileName(), part.getContentType().split(";", 2)[0]),
                    new String(part.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
        Map<String, String> parts = new HashMap<>();
        Multipart all = (Multipart) part.getContent();
        for (int i = 0; i < all.getCount(); i++) parts.putAll(partsOf(all.getBodyPart(i)));
        return parts;
    }
}
