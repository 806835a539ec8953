package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;

/// An R Markdown report that records the start and end of each execution in a directory outside Carrel. The report
/// learns that directory from a secret variable.
record CountedReport(Path directory) {
    private static final String SOURCE = """
    ---
    title: Sales
    params: {region: all, top: 3}
    output: {html_document: {self_contained: false, mathjax: null, theme: null, highlight: null}}
    ---
    ```{r echo=FALSE}
    path <- function(name) file.path(Sys.getenv("COUNTER"), name)
    note <- function(name) cat(format(Sys.time()), "\\n", file = path(name), append = TRUE)
    note("starts")
    while (file.exists(path("hold"))) Sys.sleep(0.1)
    if (file.exists(path("fail"))) stop("no data today")
    note("ends")
    ```
    Execution `r length(readLines(path("ends")))`.
    """;

    /// Publishes the report as `sales`, and returns its GUID. The build's execution is not counted.
    String publish(PublishClient client) throws Exception {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        resetCounts();
        String guid = client.create("sales");
        client.setVariables(guid, Map.of("COUNTER", directory.toString()));
        PublishClient.TaskResult result = client.publish(
                guid, Map.of("manifest.json", PublishClient.manifest("rmd-static"), "index.Rmd", SOURCE));
        assertThat(result.error()).as(String.join("\n", result.lines())).isEmpty();
        resetCounts();
        return guid;
    }

    private void resetCounts() throws IOException {
        for (String name : List.of("starts", "ends"))
            Files.setPosixFilePermissions(
                    Files.writeString(directory.resolve(name), ""), PosixFilePermissions.fromString("rw-rw-rw-"));
    }

    List<String> starts() throws IOException {
        return Files.readAllLines(directory.resolve("starts"));
    }

    List<String> ends() throws IOException {
        return Files.readAllLines(directory.resolve("ends"));
    }

    /// Makes executions wait until `release` is called.
    void hold() throws IOException {
        Files.createFile(directory.resolve("hold"));
    }

    void release() throws IOException {
        Files.delete(directory.resolve("hold"));
    }

    void makeFail() throws IOException {
        Files.createFile(directory.resolve("fail"));
    }
}
