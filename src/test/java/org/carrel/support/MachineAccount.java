package org.carrel.support;

import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A person's account of this machine for as long as it is open, with a password and in a group of its own. As root.
public final class MachineAccount implements AutoCloseable {
    private final String name;

    private MachineAccount(String name) {
        this.name = name;
    }

    /// @param name  of this test alone, at most 26 characters
    /// @param above a directory that everybody may pass
    public static MachineAccount open(String name, String password, Path above) throws Exception {
        MachineAccount account = new MachineAccount(name);
        RStudioServerDouble.makeAccount(name, above);
        run("", "groupadd", "--force", account.group());
        account.change("usermod", "--append", "--groups", account.group());
        run(name + ":" + password + "\n", "chpasswd");
        return account;
    }

    public String group() {
        return name + "-group";
    }

    /// @param command to which the account's name is added
    public void change(String... command) throws Exception {
        List<String> words = new ArrayList<>(List.of(command));
        words.add(name);
        run("", words.toArray(String[]::new));
    }

    private static void run(String input, String... command) throws Exception {
        Process run = new ProcessBuilder(AccountFiles.changedBy(command))
                .redirectErrorStream(true)
                .start();
        try (Writer in = run.outputWriter(StandardCharsets.UTF_8)) {
            in.write(input);
        }
        String said = new String(run.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (run.waitFor() != 0) throw new AssertionError(List.of(command) + ": " + said);
    }

    @Override
    public void close() throws Exception {
        RStudioServerDouble.removeAccount(name);
        run("", "groupdel", group());
    }
}
