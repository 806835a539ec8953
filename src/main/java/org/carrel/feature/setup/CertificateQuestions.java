package org.carrel.feature.setup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.carrel.base.file.TextFile;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cluster.trust.ServerKey;

/// Asks for the administrator's own certificate, and for its key and password if they are needed.
/// @param certificate the value of the flag, as are the other components
record CertificateQuestions(Optional<String> certificate, Optional<String> key, Optional<String> passwordFile) {
    static final String PASSWORD_FLAG = "--key-password-file";
    private static final int MAX_PASSWORD_BYTES = 4096;
    private static final int MAX_PASSWORD_ATTEMPTS = 3;

    ServerKey ask(Prompter prompter) throws CommandException {
        try {
            Path chainFile = prompter.ask(
                    "--certificate",
                    certificate,
                    "File with the certificate chain (PEM, DER, P7B or PFX)",
                    "",
                    SetupQuestions::file);
            Path keyFile = key.isEmpty() && ServerKey.containsKey(chainFile)
                    ? chainFile
                    : prompter.ask("--key", key, "File with the private key", "", SetupQuestions::file);
            if (passwordFile.isEmpty()) return readAskingForPassword(prompter, chainFile, keyFile);
            Path file = prompter.accept(PASSWORD_FLAG, passwordFile.get(), SetupQuestions::file);
            String text = TextFile.read(file, MAX_PASSWORD_BYTES);
            return ServerKey.read(chainFile, keyFile, text.lines().findFirst().orElse(""));
        } catch (IOException unusable) {
            throw new CommandException(ExitCode.FAILED, unusable.getMessage() + ". Nothing was changed.");
        }
    }

    private static ServerKey readAskingForPassword(Prompter prompter, Path chainFile, Path keyFile)
            throws IOException, CommandException {
        String password = "";
        for (int attempts = 0; ; attempts++) {
            try {
                return ServerKey.read(chainFile, keyFile, password);
            } catch (ServerKey.PasswordException locked) {
                if (attempts == MAX_PASSWORD_ATTEMPTS) throw locked;
                String question = (attempts == 0 ? "" : "Incorrect password. ") + "Password of " + locked.file();
                password = prompter.askSecret(PASSWORD_FLAG, question);
            }
        }
    }
}
