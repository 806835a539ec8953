package org.carrel.config;

import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.variant;

import java.util.function.Function;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.ValueParsers;

/// The settings for signing in with the machine's system accounts through PAM.
/// @param service the name of the service's file in `/etc/pam.d`
public record PamSettings(String service) implements ProviderSettings.Mechanism {
    static final Function<String, String> SERVICE_FORMAT = ValueParsers.matching(
            "[a-z][a-z0-9_-]{0,63}", "must be the name of a file in /etc/pam.d, such as `carrel`");

    static final Setting<Void> PAM = Setting.of("pam", variant()).help("The machine's own accounts.");
    private static final Setting<String> SERVICE = PAM.declare("service", parsedBy(SERVICE_FORMAT))
            .byDefault("carrel")
            .help("The name of the PAM configuration file in `/etc/pam.d`. If this file does not exist, nobody"
                    + " can sign in with PAM.");

    static PamSettings read(SectionReader section) {
        return new PamSettings(section.get(SERVICE));
    }
}
