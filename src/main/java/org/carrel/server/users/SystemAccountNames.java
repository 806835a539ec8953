package org.carrel.server.users;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.carrel.base.file.FileTimeouts;
import org.carrel.config.LdapSettings;
import org.carrel.config.PamSettings;
import org.carrel.config.ProviderSettings;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UserId;
import org.carrel.launch.root.accounts.SessionAccounts;
import org.carrel.launch.root.accounts.SystemAccounts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides whether a user name would give its holder an existing system account (ADR 146). A name counts as
/// taken if the lookup fails. The methods block, so call them only on virtual threads.
public final class SystemAccountNames {
    private static final Logger LOG = LoggerFactory.getLogger(SystemAccountNames.class);
    private static final SystemAccountMapping SAME_NAME = new SystemAccountMapping(Map.of("*", "*"));
    private static final FileTimeouts TIMEOUTS = new FileTimeouts();
    private static final Path NAME_SERVICES = Path.of("/etc/passwd");
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final SystemAccountMapping rule;
    private final Lookup lookup;

    interface Lookup {
        /// Returns the name of the existing account that the mapping assigns to the user.
        Optional<String> find(SystemAccountMapping mapping, UserId user) throws IOException;
    }

    /// Uses the accounts of this machine.
    public SystemAccountNames(SystemAccountMapping rule) {
        this(rule, SystemAccountNames::findOnThisMachine);
    }

    SystemAccountNames(SystemAccountMapping rule, Lookup lookup) {
        this.rule = rule;
        this.lookup = lookup;
    }

    /// Returns whether the name leads to somebody's account. With `jupyter-*`, the name `jupyter-ada` is taken
    /// as well as `ada`, because its home directory would be that of the account.
    public boolean isTaken(UserId name) {
        if (!rule.usesPattern(name)) return rule.listsExplicitly(name);
        return finds(rule, name, _ -> true) || (rule.usesAffix(name) && finds(SAME_NAME, name, _ -> true));
    }

    /// Like [#isTaken], but `"*": "*"` does not count for a reserved account such as `mail`. Carrel starts no
    /// session as such an account, so nobody can take it over.
    public boolean allowsTakeover(UserId name) {
        return rule.usesAffix(name) ? isTaken(name) : new SystemAccountNames(rule, this::findUnreserved).isTaken(name);
    }

    private Optional<String> findUnreserved(SystemAccountMapping mapping, UserId user) throws IOException {
        try {
            return lookup.find(mapping, user);
        } catch (SessionAccounts.ReservedAccountException _) {
            return Optional.empty();
        }
    }

    /// Like [#isTaken], but `"*": "*"` counts for every name. Sites with that rule add accounts at any time,
    /// and the accounts may exist only on other nodes.
    public boolean mayHaveAccount(UserId name) {
        return rule.usesAffix(name) ? isTaken(name) : rule.accountOf(name).isPresent();
    }

    /// Returns whether a new user of an identity provider would get an account that may be another person's.
    /// Administrators assign the names in LDAP and PAM. At other providers, users may have chosen their names.
    public boolean isTakenFor(UserId name, Claims claims, List<ProviderSettings> providers) {
        Optional<ProviderSettings.Mechanism> mechanism = providers.stream()
                .filter(provider -> provider.id().equals(claims.subject().provider()))
                .map(ProviderSettings::mechanism)
                .findFirst();
        boolean isPam = mechanism.filter(PamSettings.class::isInstance).isPresent();
        boolean isLdap = mechanism.filter(LdapSettings.class::isInstance).isPresent();
        if (rule.usesAffix(name)) return !isPam && !isLdap && isTaken(name);
        // PAM may have authenticated `Anna.B` on a machine that also has the account `anna.b`.
        return isPam
                && rule.usesPattern(name)
                && !claims.username().equals(name.externalName())
                && finds(rule, name, account -> !account.equals(claims.username()));
    }

    private boolean finds(SystemAccountMapping mapping, UserId name, Predicate<String> counts) {
        try {
            return TIMEOUTS.run(NAME_SERVICES, TIMEOUT, () -> lookup.find(mapping, name))
                    .filter(counts)
                    .isPresent();
        } catch (IOException failed) {
            LOG.warn("could not check the system account of a name user={} cause=\"{}\"", name, failed.getMessage());
            return true;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private static Optional<String> findOnThisMachine(SystemAccountMapping mapping, UserId user) throws IOException {
        return SessionAccounts.systemAccount(mapping, user).map(SystemAccounts.Account::name);
    }
}
