package org.carrel.feature.jobs;

import java.time.Instant;
import java.util.Comparator;
import java.util.function.BinaryOperator;
import org.carrel.base.mail.MailQueue;
import org.carrel.cluster.store.RecordType;

/// Names the gateway that sends the email about one job. The records are keyed by the job's ID.
///
/// @param number increases when another gateway takes over
/// @param isDone whether the email was sent or cannot be sent
record MailClaim(int number, String gateway, Instant endedAt, boolean isDone) {
    private static final int MAX_RECORDS = 100_000;

    static final RecordType<MailClaim> TYPE = RecordType.of(
                    "job-mail",
                    MailClaim.class,
                    BinaryOperator.maxBy(Comparator.comparing(MailClaim::isDone)
                            .thenComparingInt(MailClaim::number)
                            .thenComparing(MailClaim::gateway)
                            .thenComparing(MailClaim::endedAt)),
                    MAX_RECORDS)
            .keptUntil(claim -> claim.endedAt.plus(MailQueue.MAX_AGE.multipliedBy(2)));

    MailClaim done() {
        return new MailClaim(number, gateway, endedAt, true);
    }
}
