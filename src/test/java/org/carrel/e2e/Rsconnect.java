package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.carrel.e2e.RunningCarrel.Said;

/// The R package rsconnect on a publisher's computer, by the calls that the guide shows.
/// @param rscript    of an R that has it
/// @param repository the only one that this R knows
record Rsconnect(Laptop laptop, String rscript, String repository) {
    static final String DEBIANS = "/usr/bin/Rscript";

    private static final Pattern CLAIM = Pattern.compile("http://\\S+/account\\?client=[\\w-]+&key=[\\w-]+(?=\\n)");

    /// Of an app's packages rsconnect reads the descriptions alone, so any R can do with Debian's Shiny.
    private static final String PROFILE = """
            options(repos = c(CRAN = "%s"))
            .libPaths(c(.libPaths(), "/usr/lib/R/site-library"))
            """;

    interface User {
        void saysYesAt(String page) throws Exception;
    }

    void connectByKey(String portal, String key) throws Exception {
        laptop.environment.put("CONNECT_API_KEY", key);
        succeeded(laptop.run(rscript, script(adding(portal) + """
                rsconnect::connectApiUser("me", "carrel", Sys.getenv("CONNECT_API_KEY"))
                """)));
    }

    /// @param then more R, in the same process
    Said connectByBrowser(String portal, User user, String then) throws Exception {
        try (Laptop.Command r = laptop.begin(rscript, script(adding(portal) + """
                rsconnect::connectUser(server = "carrel", launch.browser = function(url) cat(url, "\\n", sep = ""))
                """ + then))) {
            RunningCarrel.await(
                    "R to open a page",
                    () -> CLAIM.matcher(r.said()).find() || !r.process().isAlive());
            user.saysYesAt(CLAIM.matcher(r.said())
                    .results()
                    .map(MatchResult::group)
                    .findFirst()
                    .orElseThrow(() -> new AssertionError(r.said())));
            return succeeded(r.end());
        }
    }

    private static String adding(String portal) {
        return "rsconnect::addServer(\"" + portal + "/__api__\", \"carrel\")\n";
    }

    /// @param more arguments of `deployApp`, in R
    Said deploy(Path directory, String more) throws Exception {
        return run(deploying(directory, more));
    }

    /// Older ones return FALSE where newer ones stop.
    static String deploying(Path directory, String more) {
        return "stopifnot(!isFALSE(rsconnect::deployApp(\"%s\", forceUpdate = TRUE%s)))\n"
                .formatted(directory, more.isEmpty() ? "" : ", " + more);
    }

    Said run(String code) throws Exception {
        return laptop.run(rscript, script(code));
    }

    private String script(String code) throws Exception {
        return Files.writeString(Files.createTempFile(laptop.home, ".", ".R"), PROFILE.formatted(repository) + code)
                .toString();
    }

    static Said succeeded(Said said) {
        assertThat(said.status()).as(said.said()).isZero();
        return said;
    }
}
