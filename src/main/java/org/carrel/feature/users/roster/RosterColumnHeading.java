package org.carrel.feature.users.roster;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.user.Transliteration;

/// The column types of a class list, each with the titles that learning platforms and student registries use for it.
public enum RosterColumnHeading {
    USER(
            "user",
            "user name",
            "login",
            "login name",
            "login id",
            "account",
            "net id",
            "sis login id",
            "student username",
            "student login",
            "benutzer",
            "benutzername",
            "benutzerkennung",
            "kennung",
            "nutzername",
            "nutzerkennung",
            "anmeldename",
            "konto",
            "utilisateur",
            "nom d'utilisateur",
            "identifiant",
            "compte",
            "usuario",
            "nombre de usuario",
            "nome utente",
            "gebruikersnaam",
            "inlognaam"),
    /// A user ID. If the class list has no `USER` column, this column supplies the user name. Otherwise, the ID is
    /// internal to the learning platform and is ignored.
    USER_ID("user id", "uid", "benutzer-id"),
    NUMBER(
            "student id",
            "student number",
            "student no",
            "sis user id",
            "sis id",
            "id number",
            "org defined id",
            "matriculation number",
            "matrikelnummer",
            "matrikelnr",
            "matrikel",
            "id-nummer",
            "numéro étudiant",
            "numéro d'étudiant",
            "numéro d'identification",
            "número de id",
            "matricule",
            "matrícula",
            "matricola",
            "studentnummer"),
    EMAIL(
            "mail",
            "e-mail",
            "e-mail address",
            "mail address",
            "e-mails",
            "student e-mail",
            "student e-mail address",
            "e-mail-adresse",
            "mailadresse",
            "adresse e-mail",
            "adresse mail",
            "adresse électronique",
            "courriel",
            "adresse de courriel",
            "correo",
            "correo electrónico",
            "dirección de correo",
            "dirección de correo electrónico",
            "indirizzo e-mail",
            "e-mailadres"),
    FIRST_NAME(
            "first name",
            "first names",
            "given name",
            "given names",
            "forename",
            "vorname",
            "vornamen",
            "rufname",
            "prénom",
            "prénoms",
            "nombres",
            "nombre de pila",
            "voornaam",
            "roepnaam"),
    LAST_NAME(
            "last name",
            "surname",
            "family name",
            "nachname",
            "familienname",
            "zuname",
            "nom de famille",
            "apellido",
            "apellidos",
            "cognome",
            "achternaam"),
    /// The full name, with two exceptions. If the class list has `FIRST_NAME` but no `LAST_NAME`, this column is
    /// read as the last name. In the reverse case, it is read as the first name.
    NAME(
            "name",
            "full name",
            "display name",
            "student",
            "student name",
            "participant",
            "vollständiger name",
            "name, vorname",
            "nachname, vorname",
            "teilnehmer",
            "studierende",
            "nom",
            "nom, prénom",
            "nom complet",
            "nom et prénom",
            "étudiant",
            "nombre",
            "nombre completo",
            "apellidos y nombre",
            "apellidos, nombre",
            "alumno",
            "nome",
            "nome completo",
            "nome e cognome",
            "naam",
            "volledige naam"),
    GROUPS(
            "group",
            "groups",
            "gruppe",
            "gruppen",
            "groupe",
            "groupes",
            "grupo",
            "grupos",
            "gruppo",
            "gruppi",
            "groep",
            "groepen",
            "group name",
            "group code",
            "lab group",
            "tutorial group",
            "seminar group",
            "study group",
            "project group",
            "gruppenname",
            "übungsgruppe",
            "seminargruppe",
            "nom du groupe",
            "groupe de td",
            "groupe de tp");

    private static final int MAX_TITLE_LENGTH = 100;
    private static final Map<String, RosterColumnHeading> BY_TITLE = new HashMap<>();

    static {
        for (RosterColumnHeading column : values())
            for (String title : column.titles) BY_TITLE.put(normalize(title), column);
    }

    private final List<String> titles;

    RosterColumnHeading(String... titles) {
        this.titles = List.of(titles);
    }

    static Optional<RosterColumnHeading> fromTitle(String title) {
        if (title.length() > MAX_TITLE_LENGTH) return Optional.empty();
        // Moodle's upload format numbers its group columns.
        if (title.matches("group[0-9]+")) return Optional.of(GROUPS);
        return Optional.ofNullable(BY_TITLE.get(normalize(title)));
    }

    /// Returns the column's name in the REST API, such as `first-name`.
    public String apiName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Normalizes a title so that, for example, `E-Mail Adresse:` equals `e-mail-adresse` and `Gruppe(n)` equals
    /// `gruppen`.
    private static String normalize(String title) {
        return Transliteration.toAscii(title).replaceAll("[^a-z0-9]", "");
    }
}
