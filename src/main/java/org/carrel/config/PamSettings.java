package org.carrel.config;

import java.util.function.Function;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.ValueParsers;

/// The settings for signing in with the machine's system accounts through PAM.
/// @param service the name of the service's file in `/etc/pam.d`
public record PamSettings(String service) implements ProviderSettings.Mechanism {
    static final Function<String, String> SERVICE = ValueParsers.matching(
            "[a-z][a-z0-9_-]{0,63}", "must be the name of a file in /etc/pam.d, such as `carrel`");

    static PamSettings read(SectionReader section) {
        return new PamSettings(section.value("service", SERVICE).orElse("carrel"));
    }
}
