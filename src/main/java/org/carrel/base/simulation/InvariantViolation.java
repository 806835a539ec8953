package org.carrel.base.simulation;

/// Signals that a simulation has violated an invariant.
public final class InvariantViolation extends RuntimeException {
    private static final long serialVersionUID = 1;
    private final String rule;
    private final String detail;

    /// @param rule the invariant's short name, such as P7
    public InvariantViolation(String rule, String detail) {
        super(rule + ": " + detail);
        this.rule = rule;
        this.detail = detail;
    }

    public String sentence() {
        return rule + ": " + detail;
    }

    public String rule() {
        return rule;
    }
}
