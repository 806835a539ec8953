package org.carrel.feature.setup;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.config.ClusterSettings;

/// The longer explanations of `carrel setup`.
final class SetupMessages {
    static final String HTTPS_QUESTION = """
            How should Carrel serve HTTPS?
              automatic  Carrel gets a certificate and renews it (ACME).
              files      You have a certificate and its private key.
              proxy      A reverse proxy, such as nginx, handles HTTPS.
              none       Carrel is reachable only from this machine or through SSH.
            HTTPS""";

    static final String SOFTWARE_QUESTION = """
            Carrel can install R with Shiny, JupyterLab and RStudio, each with a first app.
            Install (r, jupyter, rstudio, a list such as r,rstudio, or none)""";

    static final String RSTUDIO_PACKAGE_QUESTION = """
            RStudio Server is not installed. Download its package for this system from
            https://posit.co/download/rstudio-server/
            Path of the .deb file""";

    static final String RSTUDIO_SERVICE_QUESTION = """
            RStudio Server's own service lets system accounts sign in on port 8787, without
            Carrel. Carrel does not need the service. Turning it off disconnects its users.
            Turn off the service?""";

    static final String NO_APT = "This system has no apt-get, so setup uses the software that is installed:";

    static final String APPLY_WARNING =
            "this machine's settings and apps will replace those of all other nodes in the cluster";

    static final String HOOK_QUESTION = """
            A wildcard certificate requires a DNS hook, a program that creates TXT records
            in your DNS zone. The guide page https.md has an example.
            Path of the DNS hook""";

    static final String PATH_MODE = """
            In path mode, all sessions share the portal's host name. An app or a notebook
            can then act as any user who opens it, including an administrator. This is
            acceptable for apps that you trust, but not for a class that uses Jupyter or
            RStudio. Published apps need approval, and only Shiny sessions can be shared.
            """;

    static final String CONTENT_HOST_QUESTION = """
            A second plain DNS name for this server, such as r-editors.lab.example, keeps
            Jupyter, RStudio and VS Code apart from the portal. A notebook then cannot act
            as the user who runs it in the portal. This is recommended for a class.
            Content host, or none""";

    private static final String PATH_MODE_WITH_CONTENT_HOST = """
            Editors use the content host. Other apps share the portal's host name, and can
            act as any user who opens them, so install only apps that you trust.
            Published apps need approval, and only Shiny sessions can be shared.
            """;

    private SetupMessages() {}

    static List<String> pathModeRisks(Optional<String> contentHost) {
        return (contentHost.isPresent() ? PATH_MODE_WITH_CONTENT_HOST : PATH_MODE)
                .lines()
                .toList();
    }

    static String domainQuestion(boolean isAutomatic) {
        return "A wildcard DNS name, such as *.r-content.example, gives each session its own\n"
                + "host name, so that browsers isolate it. Without one, Carrel uses path mode,\n"
                + "and offers a second plain name that keeps editors apart from the portal.\n" + PATH_MODE
                + (isAutomatic
                        ? "An automatic wildcard certificate requires a program that updates your DNS zone.\n"
                        : "")
                + "Wildcard name, or none for path mode";
    }

    static String termsQuestion(Optional<String> directory) {
        return directory
                        .map(url -> "The certificate authority links to its terms of service at " + url)
                        .orElse("The certificate comes from Let's Encrypt, which publishes your host names.\n"
                                + "Its Subscriber Agreement is at https://letsencrypt.org/repository/")
                + "\nDo you accept these terms?";
    }

    /// Returns what the administrator may have to ask the IT department for.
    static List<String> requests(SetupAnswers answers, ClusterSettings cluster) {
        List<String> requests = new ArrayList<>();
        String target = answers.https() instanceof SetupAnswers.BehindProxy ? "the proxy" : "this server";
        for (String name : answers.names()) requests.add("A DNS record for " + name + " that points to " + target);
        switch (answers.https()) {
            case SetupAnswers.Automatic(var settings) -> {
                requests.add("Open TCP ports 443 and 80, for users and for the certificate authority");
                requests.add("Outgoing HTTPS connections to the certificate authority");
                if (settings.containsKey("dns-hook"))
                    requests.add("Permission for the DNS hook to change the _acme-challenge TXT records");
            }
            case SetupAnswers.OwnFiles _ -> requests.add("Open TCP ports 443 and 80");
            case SetupAnswers.BehindProxy _ -> {
                requests.add("A certificate on the proxy for " + String.join(" and ", answers.names()));
                requests.add("Forwarding of requests and WebSockets to port 8080 (see the guide page proxies.md)");
            }
            case SetupAnswers.LocalOnly _ -> {}
        }
        if (answers.cluster())
            requests.add("Open TCP ports " + cluster.peerPort() + " and " + cluster.port() + " between your machines");
        if (answers.isPathMode())
            requests.add("To leave path mode later: a wildcard DNS record and certificate, preferably"
                    + " in a separate domain");
        return requests;
    }
}
