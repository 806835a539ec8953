package org.carrel.feature.setup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.file.AdministratorFiles;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.server.host.MachineSystem;
import org.carrel.server.workbench.InstallHost;
import org.carrel.server.workbench.InstalledR;

/// The repository from which `install.packages()` downloads. Binary packages spare each user the compilation.
record BinaryRepository(String url) {
    static final String FLAG = "--r-repository";
    static final String QUESTION = """
            R compiles each package from CRAN, which is slow and can exceed a session's memory.
            Posit Package Manager has binary packages. Copy the URL from the Setup page of Posit's
            public server or of your own. Carrel adds this distribution's name to the URL.
            URL of the R repository, which ends in /latest or a date, or none""";

    private static final String MARKER = " # set by carrel setup\n";
    /// Package Manager serves binaries to clients that state their R version ("Serving Package Binaries").
    private static final String USER_AGENT = "options(HTTPUserAgent = paste0('R/', getRversion(), ' R (',"
            + " paste(getRversion(), R.version$platform, R.version$arch, R.version$os), ')'))";

    /// Parses a URL or `none`. The URL becomes R code that all users can read, so quotes and `@` are refused.
    static Optional<BinaryRepository> parse(String text) {
        if (text.equals("none")) return Optional.empty();
        if (!text.matches("(https?|file)://[\\w.~:/%+-]+"))
            throw new InvalidValueException("must be a URL without a password, or none", text);
        return Optional.of(new BinaryRepository(text.replaceFirst("/+$", "")));
    }

    /// Returns the URL of the binary packages, if this is a Package Manager's URL that names no platform yet.
    String urlFor(String codename) {
        if (url.startsWith("file:") || url.contains("/__linux__/") || !codename.matches("\\w+")) return url;
        return url.replaceFirst("/(latest|\\d{4}-\\d{2}-\\d{2}(\\+\\w+)?)$", "/__linux__/" + codename + "/$1");
    }

    /// Sets the repository in R's site profile, which RStudio, Jupyter and terminals all read.
    void save(InstallHost host) throws IOException, InterruptedException {
        Path r = new InstalledR(host).find().orElseThrow(() -> new IOException("sessions cannot find R"));
        Path profile = Path.of(host.run(List.of(r.toString(), "RHOME"), Map.of()), "etc/Rprofile.site");
        String text = "";
        if (Files.exists(profile)) {
            profile = profile.toRealPath();
            text = Files.readString(profile, ISO_8859_1).replaceAll(".*" + MARKER, "");
        }
        String address = urlFor(MachineSystem.ofThisMachine().codename());
        if (!text.isEmpty() && !text.endsWith("\n")) text += "\n";
        text += "options(repos = c(CRAN = '" + address + "'))" + MARKER + USER_AGENT + MARKER;
        AdministratorFiles.write(profile, text.getBytes(ISO_8859_1), "rw-r--r--");
        host.output().accept("R installs packages from " + address + "; see " + profile);
    }
}
