package org.carrel.feature.usage;

import static org.carrel.base.yaml.ValueType.duration;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.section;
import static org.carrel.base.yaml.ValueType.text;

import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.config.Settings;
import org.carrel.config.SettingsSection;
import org.carrel.domain.quota.Prices;

/// The settings of the usage ledger.
/// @param keep the retention period, from 32 days to 10 years. The minimum ensures that a full month can always be
///     billed
/// @param database the database that all nodes share, or empty if each node keeps only its own file
/// @param prices the prices of the resources that sessions use on the cluster's own machines
public record LedgerSettings(Duration keep, Optional<Database> database, Prices prices) {
    public static final LedgerSettings DEFAULT =
            new LedgerSettings(Duration.ofDays(400), Optional.empty(), Prices.NONE);

    private static final Pattern URL = Pattern.compile("jdbc:postgresql://[^\\s]{1,500}");
    private static final Pattern PRICE = Pattern.compile("\\d{1,6}(\\.\\d{1,6})?");

    private static final Setting<Void> LEDGER =
            Setting.of("ledger", section()).scope(SettingScope.SHARED).help("Usage records.");
    private static final Setting<Duration> KEEP = LEDGER.declare(
                    "keep", duration(Duration.ofDays(32), Duration.ofDays(3660)))
            .byDefault(DEFAULT.keep())
            .help("How long Carrel keeps usage records, from {range}.");
    private static final Setting<String> DATABASE = LEDGER.declare("database", parsedBy(LedgerSettings::url))
            .help("The JDBC URL of a central PostgreSQL database for all nodes, such as"
                    + " `jdbc:postgresql://HOST/DATABASE`.");
    private static final Setting<String> USER = LEDGER.declare("user", text())
            .describeDefault("the database's default")
            .help("The user name for the PostgreSQL database.");
    private static final Setting<String> PASSWORD_FILE = LEDGER.declare("password-file", text())
            .help("A file that contains the password for the PostgreSQL database.");
    private static final Setting<Void> PRICES =
            LEDGER.declare("prices", section()).help("The prices in usage reports.");
    private static final Setting<Long> CORE_HOUR = PRICES.declare("core-hour", parsedBy(LedgerSettings::price))
            .byDefault(0L)
            .help("The price of one hour of CPU time on one core.");
    private static final Setting<Long> GIB_HOUR = PRICES.declare("gib-hour", parsedBy(LedgerSettings::price))
            .byDefault(0L)
            .help("The price of using one GiB of memory for one hour.");

    public static final SettingsSection<LedgerSettings> SECTION = new SettingsSection<>(LEDGER) {

        @Override
        protected LedgerSettings read(SectionReader top, Path base, Settings core) {
            return LedgerSettings.read(top.sectionOrEmpty(LEDGER), base);
        }
    };

    /// @param url the PostgreSQL JDBC URL, without a password
    /// @param passwordFile a file with the password on one line. Without this file, the driver uses `~/.pgpass` or
    ///     connects without a password
    public record Database(String url, Optional<String> user, Optional<Path> passwordFile) {}

    private static LedgerSettings read(SectionReader section, Path base) {
        Duration keep = section.get(KEEP);
        Optional<String> url = section.find(DATABASE);
        Optional<String> user = section.find(USER);
        Optional<Path> password = section.file(PASSWORD_FILE, base);
        if (url.isEmpty() && (user.isPresent() || password.isPresent()) && !section.has(DATABASE))
            section.error(user.isPresent() ? USER : PASSWORD_FILE, "can only be used when ledger.database is set");
        if (password.isPresent() && Files.notExists(password.get()))
            section.error(PASSWORD_FILE, "refers to a file that does not exist: " + password.get());
        SectionReader prices = section.sectionOrEmpty(PRICES);
        Prices paid = new Prices(prices.get(CORE_HOUR), prices.get(GIB_HOUR));
        prices.rejectUnknownKeys();
        section.rejectUnknownKeys();
        return new LedgerSettings(keep, url.map(it -> new Database(it, user, password)), paid);
    }

    private static String url(String text) {
        if (!URL.matcher(text).matches())
            throw new InvalidValueException(
                    "must be a PostgreSQL URL such as jdbc:postgresql://db.lab.example/carrel", text);
        // Settings appear in the log and in the output of `carrel check`, so they must not contain a password.
        if (text.contains("password=") || text.matches("jdbc:postgresql://[^/]*@.*"))
            throw new IllegalArgumentException(
                    "must not contain a password; put the password in a file and set ledger.password-file");
        return text;
    }

    /// Reads a price and returns it in millionths of the currency unit.
    private static long price(String text) {
        if (!PRICE.matcher(text).matches())
            throw new InvalidValueException("must be an amount of money such as 0.04", text);
        return new BigDecimal(text).movePointRight(6).longValueExact();
    }
}
