package org.carrel.support;

import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A temporary operating system account with a password and its own group. Closing this object deletes the account.
/// This class requires root.
public final class MachineAccount implements AutoCloseable {
    private final String name;

    private MachineAccount(String name) {
        this.name = name;
    }

    /// @param name a name that is unique to the test, with at most 26 characters
    /// @param parent the parent of the home directory, which all users must be able to traverse
    public static MachineAccount open(String name, String password, Path parent) throws Exception {
        MachineAccount account = new MachineAccount(name);
        RStudioServerDouble.makeAccount(name, parent);
        run("", "groupadd", "--force", account.group());
        account.change("usermod", "--append", "--groups", account.group());
        run(name + ":" + password + "\n", "chpasswd");
        return account;
    }

    public String group() {
        return name + "-group";
    }

    /// Runs the command with the account's name as the last argument.
    public void change(String... command) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.add(name);
        run("", arguments.toArray(String[]::new));
    }

    private static void run(String input, String... command) throws Exception {
        Process run = new ProcessBuilder(AccountFiles.withLock(command))
                .redirectErrorStream(true)
                .start();
        try (Writer in = run.outputWriter(StandardCharsets.UTF_8)) {
            in.write(input);
        }
        String output = new String(run.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (run.waitFor() != 0) throw new AssertionError(List.of(command) + ": " + output);
    }

    @Override
    public void close() throws Exception {
        RStudioServerDouble.removeAccount(name);
        run("", "groupdel", group());
    }
}
