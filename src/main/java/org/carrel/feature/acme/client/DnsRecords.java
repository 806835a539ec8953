package org.carrel.feature.acme.client;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.base.Threads;
import org.carrel.base.child.ChildProgram;
import org.carrel.base.child.ChildTimeoutException;
import org.carrel.feature.acme.AcmeSettings;
import org.carrel.feature.acme.OrderException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The TXT records of one order, which the administrator's hook adds and removes. The hook is called like the program
/// of lego's `exec` provider: `HOOK present|cleanup NAME VALUE`.
final class DnsRecords implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(DnsRecords.class);

    static final Duration HOOK_TIMEOUT = Duration.ofMinutes(5);

    private record TxtRecord(String name, String value) {}

    private final Optional<AcmeSettings.Dns> settings;
    private final Duration timeout;
    private final List<TxtRecord> added = new ArrayList<>();

    DnsRecords(Optional<AcmeSettings.Dns> settings, Duration timeout) {
        this.settings = settings;
        this.timeout = timeout;
    }

    /// @param name the record's full name, which ends with a dot
    void add(String name, String value) throws OrderException, InterruptedException {
        if (settings.isEmpty())
            throw new OrderException(
                    "the certificate authority requires the DNS record " + name + " Set tls.acme.dns-hook");
        // A hook that fails may still have created the record.
        added.add(new TxtRecord(name, value));
        run("present", added.getLast());
    }

    void awaitPropagation() throws InterruptedException {
        if (!added.isEmpty()) Thread.sleep(settings.orElseThrow().propagationDelay());
    }

    /// Removes the records, also after an interrupt. A record that remains is harmless, so a failure is only logged.
    @Override
    public void close() {
        boolean wasInterrupted = Thread.interrupted();
        Threads.runUntilInterrupted(() -> {
            for (TxtRecord record : added) {
                try {
                    run("cleanup", record);
                } catch (OrderException failed) {
                    log.warn("could not remove DNS record name={} cause=\"{}\"", record.name(), failed.getMessage());
                }
            }
        });
        if (wasInterrupted) Thread.currentThread().interrupt();
    }

    private void run(String action, TxtRecord record) throws OrderException, InterruptedException {
        List<String> command = new ArrayList<>(settings.orElseThrow().hook());
        command.addAll(List.of(action, record.name(), record.value()));
        ChildProgram hook = ChildProgram.of(command)
                .directory(Path.of("/"))
                .environment(all ->
                        all.keySet().removeIf(name -> name.startsWith("CARREL_") || name.equals("NOTIFY_SOCKET")))
                .mergeErrors();
        StringBuilder output = new StringBuilder();
        String failure;
        try {
            int status = hook.streamLines(timeout, line -> appendToTail(output, line))
                    .status();
            if (status == 0) return;
            failure = "exited with status " + status;
        } catch (ChildTimeoutException _) {
            failure = "did not finish within " + timeout.toSeconds() + " s";
        } catch (IOException failed) {
            throw new OrderException(
                    "could not start the DNS hook: " + OrderErrors.quote(String.valueOf(failed.getMessage()))
                            + ". Install the program on every gateway, and allow Carrel's system user to run it");
        }
        // The hook's own arguments are left out, because they may contain a secret.
        throw new OrderException("the DNS hook `" + command.getFirst() + " " + action + " " + record.name() + "` "
                + failure + (output.isEmpty() ? "" : ": " + OrderErrors.quote(output.toString()))
                + ". Test the hook as Carrel's system user");
    }

    /// Keeps the end of the output, where programs print their errors.
    private static void appendToTail(StringBuilder tail, String line) {
        tail.append(line).append('\n');
        tail.delete(0, Math.max(0, tail.length() - OrderErrors.MAX_QUOTE_LENGTH));
    }
}
