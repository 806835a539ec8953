package org.carrel.domain.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.carrel.domain.app.AppId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SeatKeysTest {
    private static final String FINGERPRINT = "6f3be76f82a775ec";

    @ParameterizedTest
    @ValueSource(ints = {2, 10, 999, 1000})
    void the_key_of_a_shared_session_encodes_its_seat_count(int seats) {
        SessionKey key = Seats.sharedKey(new AppId("faithful"), FINGERPRINT, seats, 999);
        assertThat(Seats.seatCount(key)).isEqualTo(seats);
        assertThat(Seats.matches(key, FINGERPRINT, seats)).isTrue();
        assertThat(Seats.matches(key, FINGERPRINT, seats - 1)).isFalse();
    }
}
