package org.carrel.feature.publishing.model;

import static org.carrel.domain.Require.require;

/// What a bundle's manifest asks of the machine that builds it.
/// @param mode   its kind, in the clients' word (`appmode`): `shiny`, `python-api`, …
/// @param r      the version of R that it was made with; empty where it needs none
/// @param python likewise
public record Requirements(String mode, String r, String python) {
    public Requirements {
        require(
                mode.length() <= 40 && r.length() <= 80 && python.length() <= 80,
                "the manifest is invalid: the app mode, R version or Python version is too long");
    }
}
