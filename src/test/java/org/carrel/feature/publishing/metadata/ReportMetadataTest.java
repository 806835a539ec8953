package org.carrel.feature.publishing.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.base.mail.Mail;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReportMetadataTest {
    @TempDir
    Path directory;

    private Path output;

    @BeforeEach
    void render() throws IOException {
        output = Files.createDirectory(directory.resolve("output"));
        for (String name : List.of("report.html", "data.csv", ".hidden", "../outside"))
            Files.writeString(output.resolve(name), name);
    }

    private ReportMetadata read(String json) throws IOException {
        Files.writeString(output.resolve(ReportMetadata.FILE), json.replace('\'', '"'));
        return ReportMetadata.read(output, "report.html");
    }

    @Test
    void every_field_of_blastula_is_honored() throws IOException {
        ReportMetadata metadata = read("""
    {'rsc_email_subject':['Flood'], 'rsc_email_body_html':'<p>', 'rsc_email_body_text':['a','b'],
     'rsc_email_images':{'img1.png':'aGk='}, 'rsc_email_attachments':'./data.csv', 'own':1,
     'rsc_email_suppress_report_attachment':false, 'rsc_email_suppress_scheduled':false}""");
        ReportEmail email = metadata.email();
        assertThat(metadata.notes()).isEmpty();
        assertThat(Stream.of(email.subject(), email.html(), email.text()).flatMap(Optional::stream))
                .containsExactly("Flood", "<p>", "a\nb");
        assertThat(email.images().getFirst().content().open()).hasContent("hi");
        assertThat(email.attachments()).extracting(Mail.Part::name).containsExactly("report.html", "data.csv");
    }

    @Test
    void subscribers_get_the_first_email_of_quarto_that_is_meant_for_them() throws IOException {
        ReportMetadata metadata = read("""
    {'rsc_email_version':2, 'emails':[{'subject':'Salary', 'recipients':['ada@lab.example']},
     {'subject':'Calm', 'suppress_scheduled':true}, {'subject':'Flood', 'attachments':{}}, {'cc':'x'}]}""");
        assertThat(metadata.email().subject()).contains("Flood");
        assertThat(metadata.notes().toString()).contains("`recipients`", "only the first", "`cc`");
        assertThat(read("{'rsc_email_version':2, 'emails':[{'recipients':'ada'}]}")
                        .email())
                .isEqualTo(ReportEmail.SUPPRESSED);
    }

    @Test
    void whatever_cannot_be_used_is_reported_and_left_out() throws IOException {
        Files.write(output.resolve("large"), new byte[(10 << 20) + 1]);
        List<String> inputs = new ArrayList<>(List.of(
                "{",
                "7",
                "{'own':[" + "1,".repeat(100_000) + "1]}",
                "{'rsc_email_subjekt':'x'}",
                "{'rsc_email_subject':7}",
                "{'rsc_email_suppress_scheduled':null}",
                "{'rsc_email_images':{'a.png':'aGk='}}",
                "{'rsc_email_body_text':'" + "x".repeat(100_000) + "'}"));
        for (Object name :
                List.of("../outside", directory.resolve("outside"), ".hidden", "missing", "large", "\\u0000"))
            inputs.add("{'rsc_email_attachments':['" + name + "']}");
        for (String json : inputs) {
            ReportMetadata metadata = read(json);
            assertThat(metadata.email()).as("%.80s", json).isEqualTo(ReportEmail.STANDARD);
            assertThat(metadata.notes()).as("%.80s", json).hasSize(1);
        }
    }
}
