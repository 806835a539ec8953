package org.carrel.domain.user;

import static org.carrel.domain.Require.require;

import java.util.regex.Pattern;

/// An email address, such as `ada@lab.example`. Addresses that need quoting (RFC 5321, section 4.1.2) are rejected.
/// Non-ASCII addresses (RFC 6531) are also rejected, because not every server accepts them.
public record MailAddress(String value) {
    private static final int MAX_LENGTH = 254;
    private static final String ATOM = "[A-Za-z0-9!#$%&'*+/=?^_`{|}~-]++";
    private static final Pattern PATTERN =
            Pattern.compile(ATOM + "(\\." + ATOM + ")*+@[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?");

    public MailAddress {
        require(isWellFormed(value), "must be an email address such as ada@lab.example");
    }

    public static boolean isWellFormed(String value) {
        return value.length() <= MAX_LENGTH && PATTERN.matcher(value).matches();
    }

    @Override
    public String toString() {
        return value;
    }
}
