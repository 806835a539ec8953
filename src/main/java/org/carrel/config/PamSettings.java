package org.carrel.config;

import java.util.regex.Pattern;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;

/// The settings for signing in with the machine's system accounts through PAM.
/// @param service the name of the service's file in `/etc/pam.d`
public record PamSettings(String service) implements ProviderSettings.Mechanism {
    private static final Pattern SERVICE = Pattern.compile("[a-z][a-z0-9_-]{0,63}");

    static PamSettings read(SectionReader section) {
        return new PamSettings(section.value("service", PamSettings::service).orElse("carrel"));
    }

    static String service(String text) {
        if (!SERVICE.matcher(text).matches())
            throw new InvalidValueException("must be the name of a file in /etc/pam.d, such as `carrel`", text);
        return text;
    }
}
