package org.carrel.domain.machine;

import static org.carrel.domain.Require.require;

/// The sequence number of a machine within its slot. Numbering restarts at 1 in each round.
public record Generation(long round, int number) implements Comparable<Generation> {
    public Generation {
        require(round >= 0 && number >= 1, "invalid generation: " + round + "-" + number);
    }

    public static Generation first(long round) {
        return new Generation(round, 1);
    }

    public Generation next() {
        return new Generation(round, number + 1);
    }

    @Override
    public int compareTo(Generation other) {
        return round != other.round ? Long.compare(round, other.round) : Integer.compare(number, other.number);
    }

    @Override
    public String toString() {
        return round + "-" + number;
    }
}
