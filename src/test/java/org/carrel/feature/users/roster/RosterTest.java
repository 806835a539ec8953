package org.carrel.feature.users.roster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.carrel.domain.user.UserId;
import org.carrel.feature.users.roster.Roster.Person;
import org.carrel.feature.users.roster.Roster.Skipped;
import org.carrel.feature.users.roster.Roster.UnreadableException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RosterTest {
    /// A German class list of two people. The tests expect the same two people in every list format.
    private static final String GERMAN = """
            Matrikelnummer;Nachname;Vorname;E-Mail-Adresse;Gruppe
            4711;Müller;Ada;ada.m@uni.example;Übung 3
            4712;Groß;Ben;ben@uni.example;
            """;

    private static Roster read(String text) throws UnreadableException {
        return Roster.read(text.getBytes(StandardCharsets.UTF_8));
    }

    private static void assertBothPeople(Roster roster) {
        assertThat(roster.people()).extracting(Person::user).containsExactly(new UserId("ada.m"), new UserId("ben"));
        assertThat(roster.people().getFirst().profile().name()).isEqualTo("Ada Müller");
        assertThat(roster.people().getFirst().groups()).containsExactly("uebung-3");
        assertThat(roster.people().getLast().profile().name()).isEqualTo("Ben Groß");
        assertThat(roster.people().getLast().groups()).isEmpty();
        assertThat(roster.skipped()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "windows-1252", "UTF-16LE", "UTF-16BE", "UTF-16"})
    void a_list_is_read_in_the_encodings_of_spreadsheets(String charset) throws Exception {
        Roster roster = Roster.read(GERMAN.replace("\n", "\r\n").getBytes(Charset.forName(charset)));
        assertBothPeople(roster);
        assertThat(roster.guessedEncoding()).isEqualTo(charset.equals("windows-1252") ? "Windows-1252" : "");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\uFEFFsep=;\nNachname;Vorname;E-Mail;Gruppe\nMüller;Ada;ada.m@uni.example;Übung 3\nGroß;Ben;ben@uni.example;\n",
                "Statistik I;;;\n\nStand: 1.10.;;;\nName;Vorname;Mail;Gruppen\nMüller;Ada;ada.m@uni.example;Übung 3\n;;;\nGroß;Ben;ben@uni.example;\n",
                "Name,E-Mail,Gruppe\n\"Müller, Ada\",ada.m@uni.example,Übung 3\n\"Groß, Ben\",ben@uni.example,\n",
                "First name\tLast name\tEmail address\tGroups\nAda\tMüller\tada.m@uni.example\tÜbung 3\nBen\tGroß\tben@uni.example\n",
                "Nom,Prénom,Adresse de courriel,Groupe\nMüller,Ada,ada.m@uni.example,Übung 3\nGroß,Ben,ben@uni.example,\n",
                "\"Apellido(s)\";\"Nombre\";\"Dirección de correo\";\"Grupos\"\n\"Müller\";\"Ada\";\"ada.m@uni.example\";\"Übung 3\"\n\"Groß\";\"Ben\";\"ben@uni.example\";\"\"\n",
                "USER ;Full name:;Group\nAda.M;Ada Müller;Übung 3\nada.m;Ada Müller;Übung 3\nben;Ben Groß;\n",
            })
    void title_rows_separators_languages_and_duplicate_rows_do_not_affect_the_result(String text) throws Exception {
        assertBothPeople(read(text));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        Matricola;Cognome;Nome;Email                  | 123456;Rossi;Mario;ada@uni.example | Mario Rossi
        Voornaam;Tussenvoegsel;Achternaam;E-mailadres | Jan;van der;Berg;ada@uni.example   | Jan van der Berg
        Voornaam;Tussenvoegsel;Achternaam;E-mailadres | Jan;;Smit;ada@uni.example          | Jan Smit
        Etunimi;Sukunimi;Sähköposti                   | Aino;Virtanen;ada@uni.example      | ''
        """)
    void a_list_in_another_language_gives_the_address_and_the_known_names(String header, String row, String name)
            throws Exception {
        Roster roster = read(header + "\n" + row + "\n");
        assertThat(roster.people()).extracting(Person::user).containsExactly(new UserId("ada"));
        assertThat(roster.people().getFirst().profile().name()).isEqualTo(name);
        assertThat(roster.skipped()).isEmpty();
    }

    @Test
    void does_not_guess_between_two_address_columns_with_unknown_titles() {
        assertThatThrownBy(() -> read("Huoltaja;Oppilas\nparent@home.example;ada@uni.example\n"))
                .hasMessageContaining("has no header row");
    }

    @Test
    void derives_the_user_name_from_the_real_name_if_there_is_no_email_address() throws Exception {
        assertThat(read("Vorname;Nachname\nAnna Maria;von der Heide\nJosé;Núñez\n")
                        .people())
                .extracting(it -> it.user().value())
                .containsExactly("anna-maria-von-der-heide", "jose-nunez");
    }

    @Test
    void skips_invalid_rows_with_the_line_number_and_reason() throws Exception {
        Roster roster = read("""
                name;e-mail;group
                Ada Müller;ada@uni.example;

                Ada Meyer;ada@other.example;
                ;;stats
                Root;root@uni.example;
                Cem;cem(at)uni.example;
                李明;+@uni.example;
                Eve;eve@uni.example;admin
                """);
        assertThat(roster.people()).extracting(it -> it.user().value()).containsExactly("ada");
        assertThat(roster.skipped())
                .containsExactly(
                        new Skipped(
                                4,
                                "ada is already the user name of a different person on line 2; add a \"user\" column to choose a different name"),
                        new Skipped(5, "the row has no name or email address"),
                        new Skipped(
                                6,
                                "\"root\" cannot be used as a user name; add a \"user\" column to choose a different name"),
                        new Skipped(7, "\"cem(at)uni.example\" is not a valid email address"),
                        new Skipped(
                                8,
                                "\"+\" cannot be used as a user name; add a \"user\" column to choose a different name"),
                        new Skipped(
                                9,
                                "a class list cannot create administrators; add eve to the admin group after the import"));
    }

    @Test
    void reads_addresses_copied_from_an_email() throws Exception {
        assertThat(read("Ada Müller <ada.m@uni.example>;\n\nben@uni.example,\ncem\n")
                        .people())
                .extracting(it -> it.user().value())
                .containsExactly("ada.m", "ben", "cem");
    }

    @Test
    void imports_a_users_file_with_its_passwords_and_administrators() throws Exception {
        String hash = "$2y$10$" + "a".repeat(53);
        Roster roster = read("# ours\nchef:" + hash + ":stats,admin\nben:wrong\n");
        assertThat(roster.people()).singleElement().satisfies(chef -> {
            assertThat(chef.groups()).isEqualTo(Set.of("stats", "admin"));
            assertThat(chef.password().orElseThrow().text()).isEqualTo(hash);
        });
        assertThat(roster.skipped()).extracting(Skipped::line).containsExactly(3);
    }

    /// A name that is decoded incorrectly would create the wrong user.
    @Test
    void rejects_an_unrecognized_encoding_and_suggests_utf_8() {
        for (String[] each : List.of(
                new String[] {"IBM850", "Müller"},
                new String[] {"x-MacRoman", "Müller"},
                new String[] {"windows-1250", "Wałęsa"},
                new String[] {"windows-1251", "Иванов"},
                new String[] {"windows-1253", "Παπαδόπουλος"}))
            assertThatThrownBy(
                            () -> Roster.read(("name;group\n" + each[1] + ";a\n").getBytes(Charset.forName(each[0]))))
                    .as(each[0])
                    .isInstanceOf(UnreadableException.class)
                    .hasMessageContaining("CSV UTF-8");
    }

    @Test
    void rejects_a_file_that_is_not_a_class_list_with_instructions() {
        assertThatThrownBy(() -> Roster.read(new byte[] {'P', 'K', 3, 4, 0})).hasMessageContaining("as CSV");
        assertThatThrownBy(() -> read("Ada Müller\nBen Groß\n")).hasMessageContaining("has no header row");
        assertThatThrownBy(() -> read("name;group\n")).hasMessageContaining("does not list any people");
        assertThatThrownBy(() -> read("")).hasMessageContaining("does not list any people");
    }

    @Test
    void replaces_control_characters_in_a_name() throws Exception {
        assertThat(read("name;mail\n\"Ada\u001b[1m\nMüller\";a@uni.example\n")
                        .people()
                        .getFirst()
                        .profile()
                        .name())
                .isEqualTo("Ada [1m Müller");
    }

    @Test
    void an_unclosed_quote_is_an_ordinary_character() throws Exception {
        assertThat(read("name;group\n\"Ada;a\nBen;b\n").people())
                .extracting(it -> it.user().value())
                .containsExactly("ada", "ben");
    }

    private static List<String> users(Roster roster) {
        return roster.people().stream().map(it -> it.user().externalName()).toList();
    }

    /// A slash stands for a line break.
    @ParameterizedTest
    @CsvSource(delimiter = '→', textBlock = """
            Student,ID,SIS Login ID/Points Possible,,/"Ito, Jo",7,jito1/"Ito, Jo",8,jito2 → jito1 jito2 → [2]
            Student,SIS Login ID/"Student, Test",aaaabbbbccccdddd0000/"Ito, Jo",jito → jito → [2]
            name,user_id,login_id/Jo Ito,U77,jito → jito → []
            name,user_id,login_id/Jo Ito,77, → 77 → []
            Name,Student ID/Jo Ito,77/Jo Ito,78/李明,79 → jo-ito 79 → [3]
            Name,Seat/Jo Ito,1/Jo Ito,2/李明,3 → jo-ito → [3, 4]
            Matrikelnummer/770001/7.70002E+11 → 770001 → [3]
            770001/770002 → 770001 770002 → []
            Surname,Forename,Email/Due,,/Ito,Jo,jo@x.example → jo → [2]
            Name;Vorname/Ito;Jo/Kurs 2/Name;Vorname/Sum;Li/Summe;2 → jo-ito li-sum → [3, 4, 6]
            user,points/jo,3/Total,3 → jo → [3]
            Name,Parent contact,Contact/Jo Ito,mum@x.example,jo@x.example → jo → []
            Name,Email/Jo Ito,Jo Ito <jo@x.example> → jo → []
            Li Wu,li@x.example/Name,Email/Jo Ito,jo@x.example → jo → [1]
            Ito, Jo <jo@x.example>; Al Roy; Wu, Li <li@x.example> → jo li → [1]
            addresses/jo@x.example, li@x.example al@x.example,bo@@x.example → jo li al → [1, 2]
            user,group/jo,Admin/li,a → li → [2]
            """)
    void every_row_becomes_a_user_or_is_skipped_with_its_line(String list, String users, String skipped)
            throws Exception {
        Roster roster = read(list.replace('/', '\n'));
        assertThat(users(roster)).containsExactly(users.split(" "));
        assertThat(roster.skipped().stream().map(Skipped::line).toList()).hasToString(skipped);
    }

    @Test
    void merged_rows_and_ignored_cells_are_noted() throws Exception {
        assertThat(read("user,group\njo,a,b\njo,组\n").people().getFirst().notes())
                .containsExactly(
                        "\"b\" is ignored because its column has no header",
                        "line 3 was read as the same person",
                        "\"组\" cannot be used as a group name and is ignored");
    }

    @Test
    void a_comma_within_brackets_does_not_separate_groups() throws Exception {
        assertThat(read("user;Lab Group;group2\njo;Lab 1 (Tue, 9h), b;No groups\n")
                        .people()
                        .getFirst()
                        .groups())
                .containsExactly("lab-1-tue-9h", "b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", "-", ",", "(", "a@", "\u0301\u0316"})
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void a_very_long_line_takes_linear_time(String piece) throws Exception {
        String line = "x" + piece.repeat(240_000) + "x";
        assertThatThrownBy(() -> read(line)).isInstanceOf(UnreadableException.class);
        assertThat(users(read("user;group\n" + line + ";a\njo;a\n"))).containsExactly("jo");
        assertThat(users(read("user;group\njo;" + line))).containsExactly("jo");
    }
}
