package org.carrel.feature.acme;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Set;
import org.carrel.api.ApiClient;
import org.carrel.cli.ApiCommand;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.carrel.feature.acme.api.CertificateInfo;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Implements `carrel certificate`, which shows and renews the automatic certificate.
@Command(
        name = "certificate",
        description = {"Show or renew the automatic HTTPS certificate.", "The exit code is 1 if the last order failed."
        },
        footer = {"", "Example:", "  carrel certificate", "  carrel certificate --renew"})
final class CertificateCommand extends ApiCommand {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    @Option(names = "--renew", description = "Order a new certificate now, and wait for the result.")
    boolean renew;

    @Option(names = "--wait", description = "Wait up to 10 minutes for an order that is pending or running.")
    boolean wait;

    @Override
    public Integer call() throws IOException, InterruptedException, CommandException {
        ApiClient client = client();
        CertificateInfo status = renew
                ? client.post(CertificateInfo.RENEW_PATH, Map.of(), CertificateInfo.class)
                : client.get(CertificateInfo.PATH, CertificateInfo.class);
        if ((renew || wait) && isUnfinished(status)) status = awaitResult(client);
        if (server.json) printJson(status);
        else print(status);
        if (status.state().equals(CertificateInfo.FAILED))
            throw new CommandException(
                    ExitCode.FAILED,
                    "Could not obtain a certificate: " + Formatting.clean(String.valueOf(status.error())));
        return ExitCode.OK.code();
    }

    private CertificateInfo awaitResult(ApiClient client) throws IOException, InterruptedException, CommandException {
        if (!server.json) printlnError("Waiting for the certificate authority...");
        Instant deadline = now().plus(TIMEOUT);
        while (now().isBefore(deadline)) {
            Thread.sleep(POLL_INTERVAL);
            CertificateInfo status = client.get(CertificateInfo.PATH, CertificateInfo.class);
            if (!isUnfinished(status)) return status;
        }
        throw new CommandException(
                ExitCode.UNAVAILABLE,
                "The order has not finished yet. To keep waiting, run: carrel certificate --wait");
    }

    private static boolean isUnfinished(CertificateInfo status) {
        return Set.of(CertificateInfo.PENDING, CertificateInfo.ORDERING).contains(status.state());
    }

    private void print(CertificateInfo status) {
        printField("Status", status.state() + (status.node() == null ? "" : " (on " + status.node() + ")"));
        printField("Names", String.join(", ", status.names()));
        printField("Authority", status.directory());
        printField(
                "In use",
                status.serial() == null
                        ? "a self-signed certificate"
                        : "certificate " + status.serial() + " for " + String.join(", ", status.servedNames()));
        printTime("Expires", status.expiresAt());
        printTime("Next order", status.nextOrderAt());
    }

    private void printTime(String label, @Nullable Instant time) {
        if (time != null) printField(label, time.truncatedTo(ChronoUnit.SECONDS).toString());
    }

    private void printField(String label, String value) {
        println("%-12s%s".formatted(label + ":", Formatting.clean(value)));
    }
}
