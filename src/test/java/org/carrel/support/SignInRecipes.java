package org.carrel.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.config.Configuration;
import org.carrel.config.ProviderSettings;
import org.carrel.main.Features;

/// Reads a provider's settings from its recipe in the guide, so that tests run what administrators copy.
public final class SignInRecipes {
    private SignInRecipes() {}

    /// @param name the provider's name in the recipe
    /// @param changes a function that must point the recipe at one of the test's servers
    public static ProviderSettings read(String name, Path directory, UnaryOperator<String> changes) throws IOException {
        Matcher recipe = Pattern.compile("(?m)^    " + name + ":\n(      .*\n)+")
                .matcher(Files.readString(Path.of("docs/guide/sign-in-recipes.md")));
        assertThat(recipe.find()).as("a recipe for " + name).isTrue();
        Files.writeString(directory.resolve(name + ".secret"), "secret");
        Path file = Files.writeString(
                directory.resolve("carrel.yaml"), "sign-in:\n  providers:\n" + changes.apply(recipe.group()));
        return switch (Features.ALL.configuration(Optional.of(file)).load()) {
            case Configuration.Loaded.Usable usable ->
                usable.settings().signIn().providers().getFirst();
            case Configuration.Loaded.Unusable(var report) -> throw new AssertionError(report.pretty());
        };
    }
}
