package org.carrel.e2e.faults;

import java.util.List;

/// Collects the rights that work at a gateway although they should not, or the reverse.
record Comparison(Gateway gateway, List<String> violations) {
    void expect(boolean expected, boolean actual, String right) {
        if (expected != actual) violations.add((actual ? "STALE: " : "MISSING: ") + right + "\nat " + gateway);
    }
}
