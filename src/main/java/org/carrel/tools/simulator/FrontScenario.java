package org.carrel.tools.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// Clients of some fronts that lead to the same copies, and what goes wrong meanwhile. Times in microseconds.
/// @param seats    connections one copy takes at once
/// @param load     how much of all seats the clients would fill, if none ever waited
/// @param service  how long a connection lasts, on average; exponential
/// @param patience of who stands in line
/// @param hangingUp of a hundred, while they wait
/// @param loss     of a thousand messages, after which their connection breaks
/// @param ways     from the fronts to the copies take up to so long
record FrontScenario(
        long seed,
        int fronts,
        int copies,
        int seats,
        double load,
        long service,
        int clients,
        long patience,
        int waiting,
        int hangingUp,
        int loss,
        long ways,
        List<Trouble> troubles) {
    /// @param what a word
    /// @param whom the number of a front or a copy
    record Trouble(long at, Kind what, int whom, long time) {
        enum Kind {
            /// all its connections end, and after a time there is another in its place
            COPY_DIES,
            /// no new clients for a time
            COPY_DRAINED,
            /// nothing gets there nor comes back
            COPY_SILENT,
            FRONT_DIES
        }
    }

    private static final long SECOND = 1_000_000;

    FrontScenario {
        troubles = List.copyOf(troubles);
    }

    static FrontScenario of(long seed) {
        SplittableRandom random = new SplittableRandom(seed * 31 + 17);
        int fronts = 1 + random.nextInt(4);
        int copies = 1 + random.nextInt(5);
        int seats = 1 + random.nextInt(4);
        double load = 0.5 + random.nextDouble();
        // about 15 s, whatever the size
        int clients = 100 + random.nextInt(150);
        long service = (long) (15 * SECOND * copies * seats * load / clients);
        boolean isFair = random.nextInt(3) > 0;
        List<Trouble> troubles = new ArrayList<>();
        int many = random.nextInt(3) == 0 ? 0 : random.nextInt(5);
        for (int i = 0; i < many; i++) {
            Trouble.Kind kind = Trouble.Kind.values()[random.nextInt(Trouble.Kind.values().length)];
            int whom = random.nextInt(kind == Trouble.Kind.FRONT_DIES ? fronts : copies);
            troubles.add(
                    new Trouble(random.nextLong(8 * SECOND), kind, whom, random.nextLong(SECOND / 10, 4 * SECOND)));
        }
        return new FrontScenario(
                seed,
                fronts,
                copies,
                seats,
                load,
                service,
                clients,
                (2 + random.nextInt(20)) * SECOND,
                random.nextInt(4) == 0 ? 5 : 500,
                random.nextInt(20),
                isFair ? 0 : random.nextInt(50),
                random.nextInt(4) == 0 ? 5_000 : 500,
                troubles);
    }
}
