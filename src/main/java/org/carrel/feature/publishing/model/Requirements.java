package org.carrel.feature.publishing.model;

import static org.carrel.domain.Require.require;

import java.util.Set;

/// The requirements that a bundle's manifest places on the build machine.
/// @param mode the manifest's `appmode`, such as `shiny` or `python-api`
/// @param r the R version with which the bundle was created, or an empty string if R is not needed
/// @param python the Python version with which the bundle was created, or an empty string if Python is not needed
public record Requirements(String mode, String r, String python) {
    public Requirements {
        require(
                mode.length() <= 40 && r.length() <= 80 && python.length() <= 80,
                "the manifest is invalid: the app mode, R version or Python version is too long");
    }

    public boolean rendersNotebook() {
        return mode.equals("jupyter-static");
    }

    /// Returns whether this is a document or a script, which can run on a schedule.
    public boolean canRunAgain() {
        return Set.of("rmd-static", "quarto-static", "jupyter-static", "r-script", "python-script")
                .contains(mode);
    }

    /// Returns false for files that are served as they were uploaded, such as pins.
    public boolean runsCode() {
        return !mode.equals("static");
    }
}
