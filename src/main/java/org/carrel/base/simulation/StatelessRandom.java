package org.carrel.base.simulation;

/// Generates pseudo-random numbers as a pure function of the arguments, so that results do not depend on the order of
/// calls.
public final class StatelessRandom {
    private StatelessRandom() {}

    /// @return a number from 0 to `bound` - 1
    public static long draw(long seed, long who, long number, long what, long bound) {
        long z = mix(mix(mix(mix(seed) + who) + number) + what);
        return Math.floorMod(z, bound);
    }

    /// Applies the SplitMix64 mixing function (Steele, Lea and Flood, 2014).
    public static long mix(long seed) {
        long z = seed + 0x9e3779b97f4a7c15L;
        z = (z ^ z >>> 30) * 0xbf58476d1ce4e5b9L;
        z = (z ^ z >>> 27) * 0x94d049bb133111ebL;
        return z ^ z >>> 31;
    }
}
