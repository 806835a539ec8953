package org.carrel.domain.user;

/// The name and email address that appear in a user's Git commits. They grant no rights. An unknown or unusable value
/// becomes `""`, because it must not prevent a sign-in. The component names are stored on disk and must not change.
public record Author(String name, String email) {
    public static final Author UNKNOWN = new Author("", "");

    public Author {
        name = UserProfile.fits(name) ? name.replaceAll("[\\p{Cc}\\p{Cs}]", " ").strip() : "";
        email = MailAddress.isWellFormed(email) ? email : "";
    }

    /// Returns a copy in which missing values are taken from `other`.
    public Author or(Author other) {
        return new Author(name.isEmpty() ? other.name : name, email.isEmpty() ? other.email : email);
    }
}
