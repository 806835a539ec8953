package org.carrel.domain.user;

import static org.carrel.domain.Require.require;

import java.util.regex.Pattern;

/// Where somebody gets mail, such as `ada@lab.example`. What only quotes make an address (RFC 5321, section 4.1.2) is
/// none here, nor is one with letters beyond ASCII, which not every server takes (RFC 6531).
public record MailAddress(String value) {
    private static final int MOST = 254;
    private static final String ATOM = "[A-Za-z0-9!#$%&'*+/=?^_`{|}~-]++";
    private static final Pattern FORM =
            Pattern.compile(ATOM + "(\\." + ATOM + ")*+@[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?");

    public MailAddress {
        require(isWellFormed(value), "must be an email address such as ada@lab.example");
    }

    public static boolean isWellFormed(String value) {
        return value.length() <= MOST && FORM.matcher(value).matches();
    }

    @Override
    public String toString() {
        return value;
    }
}
