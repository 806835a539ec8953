package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.carrel.e2e.RunningCarrel.CommandResult;

/// Runs the R package rsconnect on a publisher's computer, using the calls that the guide shows.
/// @param rscript the Rscript command of an R installation that has the package
/// @param repository the only package repository that R is configured to use
record Rsconnect(PublisherComputer laptop, String rscript, String repository) {
    static final String DEBIAN_RSCRIPT = "/usr/bin/Rscript";

    private static final Pattern CLAIM = Pattern.compile("http://\\S+/account\\?client=[\\w-]+&key=[\\w-]+(?=\\n)");

    /// The preamble of every script. Any R version can use Debian's Shiny here, because rsconnect reads only the
    /// descriptions of an app's packages.
    private static final String PROFILE = """
            options(repos = c(CRAN = "%s"))
            .libPaths(c(.libPaths(), "/usr/lib/R/site-library"))
            """;

    interface User {
        void authorize(String page) throws Exception;
    }

    void connectByKey(String portal, String key) throws Exception {
        laptop.environment.put("CONNECT_API_KEY", key);
        succeeded(laptop.run(rscript, script(addServerCode(portal) + """
                rsconnect::connectApiUser("me", "carrel", Sys.getenv("CONNECT_API_KEY"))
                """)));
    }

    /// Connects an account through the browser.
    /// @param then R code to run afterwards in the same process
    CommandResult connectByBrowser(String portal, User user, String then) throws Exception {
        try (PublisherComputer.Command r = laptop.start(rscript, script(addServerCode(portal) + """
                rsconnect::connectUser(server = "carrel", launch.browser = function(url) cat(url, "\\n", sep = ""))
                """ + then))) {
            RunningCarrel.await(
                    "R to open a page",
                    () -> CLAIM.matcher(r.outputText()).find() || !r.process().isAlive());
            user.authorize(CLAIM.matcher(r.outputText())
                    .results()
                    .map(MatchResult::group)
                    .findFirst()
                    .orElseThrow(() -> new AssertionError(r.outputText())));
            return succeeded(r.awaitExit());
        }
    }

    private static String addServerCode(String portal) {
        return "rsconnect::addServer(\"" + portal + "/__api__\", \"carrel\")\n";
    }

    /// Deploys a directory.
    /// @param more additional arguments for `deployApp`, as R code
    CommandResult deploy(Path directory, String more) throws Exception {
        return run(deployCode(directory, more));
    }

    /// Returns R code that deploys a directory. The code checks the result, because older rsconnect versions return
    /// FALSE instead of raising an error.
    static String deployCode(Path directory, String more) {
        return "stopifnot(!isFALSE(rsconnect::deployApp(\"%s\", forceUpdate = TRUE%s)))\n"
                .formatted(directory, more.isEmpty() ? "" : ", " + more);
    }

    CommandResult run(String code) throws Exception {
        return laptop.run(rscript, script(code));
    }

    private String script(String code) throws Exception {
        return Files.writeString(Files.createTempFile(laptop.home, ".", ".R"), PROFILE.formatted(repository) + code)
                .toString();
    }

    static CommandResult succeeded(CommandResult result) {
        assertThat(result.status()).as(result.output()).isZero();
        return result;
    }
}
