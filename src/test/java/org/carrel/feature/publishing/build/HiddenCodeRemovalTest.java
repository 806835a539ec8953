package org.carrel.feature.publishing.build;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HiddenCodeRemovalTest {
    private static final String INPUT = """

            <div class="jp-Cell-inputWrapper" tabindex="0"><div class="jp-Collapser">
            </div><div class="highlight"><pre>margin = "&lt;/div&gt;"</pre></div></div>""";

    private static String page(String taggedInput, String otherInput) {
        return """
                <div class="jp-Cell jp-MarkdownCell"><div class="jp-Cell-inputWrapper">Marées</div></div>
                <div id="a" class="jp-Cell jp-CodeCell   celltag_hide_input">%s
                <div class="jp-Cell-outputWrapper"><div class="input">42</div><img src="%s"></div></div>
                <div class="jp-Cell jp-CodeCell celltag_hide_input_later" id="b">%s</div>
                """.formatted(taggedInput, "A".repeat(20_000), otherInput);
    }

    @Test
    void checks_a_page_once_for_each_version_whose_choice_is_known(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("report.html"), page(INPUT, INPUT));
        assertThatThrownBy(() -> NotebookPage.removeInputOnce(file, 1, Optional::empty))
                .hasMessageContaining("deploy the notebook again");
        NotebookPage.removeInputOnce(file, 1, () -> Optional.of(HiddenInput.TAGGED));
        NotebookPage.removeInputOnce(file, 1, () -> Optional.of(HiddenInput.ALL));
        assertThat(file).hasContent(page("", INPUT));
        NotebookPage.removeInputOnce(file, 2, () -> Optional.of(HiddenInput.ALL));
        assertThat(file).hasContent(page("", ""));
    }

    @Test
    void removes_only_the_input_of_hidden_cells(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("report.html"), page(INPUT, INPUT));
        assertThat(NotebookPage.removeInput(file, HiddenInput.NONE)).isFalse();
        NotebookPage.removeInput(file, HiddenInput.TAGGED);
        assertThat(file).hasContent(page("", INPUT));
        NotebookPage.removeInput(file, HiddenInput.ALL);
        assertThat(file).hasContent(page("", ""));
        assertThat(NotebookPage.removeInput(file, HiddenInput.ALL)).isFalse();
        assertThat(directory.toFile().list()).containsExactly("report.html");
    }
}
