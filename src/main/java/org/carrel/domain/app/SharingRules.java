package org.carrel.domain.app;

/// Specifies who may join a session besides its owner.
/// @param links whether the owner may invite other users with a sharing link
/// @param administrators whether administrators may join without the owner's approval
public record SharingRules(boolean links, boolean administrators) {
    public static final SharingRules DEFAULT = new SharingRules(true, false);
}
