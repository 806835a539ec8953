package org.carrel.feature.users.roster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.carrel.auth.Account;
import org.carrel.support.fuzz.FuzzTarget;

/// Reads the input as a class list. Each user must occur once, names must be printable, and only a users file may name
/// an administrator.
public final class RosterFuzzTarget implements FuzzTarget {
    @Override
    public List<byte[]> seeds() {
        return List.of(
                "Statistics\nname;e-mail;group\n\"Müller, Ada\";ada@uni.example;a\nKim;kim@uni.example;admin\n"
                        .getBytes(UTF_8),
                "First name,Last name,ID number,Username,Groups,Role\r\nZoé,Li,12,zoe,\"a, b\",Student\r\n"
                        .getBytes(ISO_8859_1),
                "Nachname\tVorname\tMatrikelnummer\nΛι\tAda\t2.02E+11\n".getBytes(UTF_16),
                "Müller, Ada <ada@uni.example>; mailto:kim@uni.example\nzoe\n".getBytes(UTF_8),
                ("ada:$2y$05$" + "a".repeat(53) + ":staff,admin\n").getBytes(UTF_8),
                ("kim:$argon2id$v=19$m=19456,t=2,p=1$" + "A".repeat(22) + "$" + "A".repeat(43)).getBytes(UTF_8));
    }

    @Override
    public boolean run(byte[] input) {
        Roster roster;
        try {
            roster = Roster.read(input);
        } catch (Roster.UnreadableException refused) {
            return false;
        }
        assertThat(roster.people()).extracting(Roster.Person::user).doesNotHaveDuplicates();
        for (Roster.Person person : roster.people()) {
            assertThat((person.profile().name() + person.profile().email() + person.groups()).chars())
                    .noneMatch(Character::isISOControl);
            if (person.password().isEmpty()) assertThat(person.groups()).doesNotContain(Account.ADMIN_GROUP);
        }
        return true;
    }
}
