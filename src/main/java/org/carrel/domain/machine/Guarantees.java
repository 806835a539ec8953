package org.carrel.domain.machine;

/// The parts of a session's demand that an administrator set explicitly. A node always reserves those parts in full.
/// With `node.overcommit`, it charges the other parts by their measured use (docs/adr/0099).
public record Guarantees(boolean cpu, boolean memory) {
    public static final Guarantees ALL = new Guarantees(true, true);
    public static final Guarantees NONE = new Guarantees(false, false);

    public Guarantees plus(Guarantees other) {
        return new Guarantees(cpu || other.cpu, memory || other.memory);
    }
}
