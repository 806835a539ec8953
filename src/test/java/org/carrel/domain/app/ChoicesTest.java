package org.carrel.domain.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.Choice.Option;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;

class ChoicesTest {
    private static final Audience ANALYSTS = new Audience(Set.of(), Set.of("analysts"));
    private static final AppChanges LARGE = new AppChanges(
            Optional.of(4000),
            Optional.of(32L << 30),
            Optional.of(1),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Map.of("gpu", "a100"),
            Map.of("THREADS", "4"),
            Map.of());
    private static final Choices CHOICES = new Choices(
            List.of(
                    new Choice("size", "Size", List.of(plain("small"), new Option("large", "Large", ANALYSTS, LARGE))),
                    new Choice("data-set", "Data", List.of(plain("iris"), plain("cars")))),
            Selection.NONE);

    private static final App APP = new App(
                    new AppId("desk"),
                    new KindId("web"),
                    "Desk",
                    "",
                    Optional.empty(),
                    List.of(),
                    Map.of("LANG", "C", "THREADS", "1"),
                    new Resources(100, 1L << 30),
                    Audience.EVERYBODY,
                    IdlePolicy.DEFAULT,
                    App.DEFAULT_START_TIMEOUT)
            .withChoices(CHOICES);

    private static Option plain(String name) {
        return new Option(name, name, Audience.EVERYBODY, AppChanges.NONE);
    }

    private static Principal memberOf(String group) {
        return new Principal(new UserId("ada"), Set.of(group), Set.of(Scope.USE));
    }

    @Test
    void the_first_options_are_the_default_and_are_passed_to_the_app() {
        App chosen = APP.withSelection(Selection.NONE);
        assertThat(chosen.demand()).isEqualTo(APP.demand());
        assertThat(chosen.environment())
                .containsEntry("CARREL_CHOICE_SIZE", "small")
                .containsEntry("CARREL_CHOICE_DATA_SET", "iris")
                .containsEntry("THREADS", "1");
        assertThat(chosen.choices().made()).hasToString("data-set=iris,size=small");
    }

    @Test
    void an_option_changes_what_a_session_has_and_needs() {
        App chosen = APP.withSelection(Selection.parse("size=large"));
        assertThat(chosen.demand()).isEqualTo(new Resources(4000, 32L << 30, 1));
        assertThat(chosen.limits().memoryBytes()).isEqualTo(32L << 30);
        assertThat(chosen.needs()).containsEntry("gpu", "a100");
        assertThat(chosen.environment()).containsEntry("THREADS", "4").containsEntry("LANG", "C");
    }

    @Test
    void the_memory_limit_is_never_below_the_reservation() {
        App limited = APP.withLaunching(APP.launching().withMemoryLimit(2L << 30));
        assertThat(limited.withSelection(Selection.NONE).limits().memoryBytes()).isEqualTo(2L << 30);
        assertThat(limited.withSelection(Selection.parse("size=large")).limits().memoryBytes())
                .isEqualTo(32L << 30);
    }

    @Test
    void a_forbidden_option_gets_the_same_error_as_an_unknown_option() {
        Selection large = Selection.parse("size=large");
        assertThat(CHOICES.availableTo(memberOf("analysts")).validationError(large))
                .isEmpty();
        assertThat(CHOICES.availableTo(memberOf("students"))
                        .validationError(large)
                        .map(Message::text))
                .contains("size cannot be large; valid options: small");
        assertThat(CHOICES.availableTo(memberOf("students"))
                        .validationError(Selection.parse("size=huge"))
                        .map(Message::text))
                .contains("size cannot be huge; valid options: small");
        assertThat(CHOICES.validationError(Selection.parse("colour=red")).map(Message::text))
                .contains("this app has no choice named colour; available choices: size, data-set");
        assertThatThrownBy(() -> APP.withSelection(Selection.parse("size=huge")))
                .hasMessage("size cannot be huge; valid options: small, large");
    }

    @Test
    void an_earlier_selection_keeps_only_non_default_options_that_still_exist() {
        assertThat(CHOICES.withoutDefaults(Selection.parse("data-set=iris,size=large,r=4.5")))
                .isEqualTo(Selection.parse("size=large"));
        assertThat(CHOICES.withoutDefaults(Selection.parse("data-set=gone,size=small")))
                .isEqualTo(Selection.NONE);
    }

    @Test
    void only_link_parameters_that_name_a_choice_are_selected() {
        assertThat(CHOICES.selectionFrom(Map.of("size", "large", "station", "7 north")))
                .isEqualTo(Selection.parse("size=large"));
        assertThatThrownBy(() -> CHOICES.selectionFrom(Map.of("size", "<b>")))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void a_selection_round_trips_through_text() {
        Selection selection = new Selection(Map.of("size", "large", "r", "4.5"));
        assertThat(selection).hasToString("r=4.5,size=large");
        assertThat(Selection.parse(selection.toString())).isEqualTo(selection);
        assertThat(Selection.parse("")).isEqualTo(Selection.NONE);
        for (String wrong : List.of("size", "size=", "size=a=b", "size=a,size=b", "to=a", "size=a b"))
            assertThatThrownBy(() -> Selection.parse(wrong)).as(wrong).isInstanceOf(IllegalArgumentException.class);
    }
}
