package org.carrel.base;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Steps that must all be tried, whatever becomes of the ones before.
public final class Closer {
    private static final Logger log = LoggerFactory.getLogger(Closer.class);

    public interface Step {
        void run() throws Exception;
    }

    private final String what;
    private int count;

    public Closer(String what) {
        this.what = what;
    }

    public void run(Step step) {
        try {
            step.run();
        } catch (Exception failed) {
            count++;
            log.warn("error while {} cause={}", what, failed.toString(), failed);
        }
    }

    public void report() {
        if (count > 0) log.warn("{} finished with errors failures={}", what, count);
    }
}
