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
            Map.of("THREADS", "4"));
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
            .offering(CHOICES);

    private static Option plain(String name) {
        return new Option(name, name, Audience.EVERYBODY, AppChanges.NONE);
    }

    private static Principal in(String group) {
        return new Principal(new UserId("ada"), Set.of(group), Set.of(Scope.USE));
    }

    @Test
    void where_nobody_chooses_the_first_options_count_and_the_app_is_told() {
        App begun = APP.chosen(Selection.NONE);
        assertThat(begun.demand()).isEqualTo(APP.demand());
        assertThat(begun.environment())
                .containsEntry("CARREL_CHOICE_SIZE", "small")
                .containsEntry("CARREL_CHOICE_DATA_SET", "iris")
                .containsEntry("THREADS", "1");
        assertThat(begun.choices().made()).hasToString("data-set=iris,size=small");
    }

    @Test
    void an_option_changes_what_a_session_has_and_needs() {
        App begun = APP.chosen(Selection.parse("size=large"));
        assertThat(begun.demand()).isEqualTo(new Resources(4000, 32L << 30, 1));
        assertThat(begun.limits().memoryBytes()).isEqualTo(32L << 30);
        assertThat(begun.needs()).containsEntry("gpu", "a100");
        assertThat(begun.environment()).containsEntry("THREADS", "4").containsEntry("LANG", "C");
    }

    @Test
    void a_limit_of_the_app_is_never_below_what_is_kept_free() {
        App limited = APP.launched(APP.launching().withMemoryLimit(2L << 30));
        assertThat(limited.chosen(Selection.NONE).limits().memoryBytes()).isEqualTo(2L << 30);
        assertThat(limited.chosen(Selection.parse("size=large")).limits().memoryBytes())
                .isEqualTo(32L << 30);
    }

    @Test
    void who_may_not_take_an_option_hears_the_same_as_of_one_that_is_not_there() {
        Selection large = Selection.parse("size=large");
        assertThat(CHOICES.of(in("analysts")).objection(large)).isEmpty();
        assertThat(CHOICES.of(in("students")).objection(large)).contains("size cannot be large; valid options: small");
        assertThat(CHOICES.of(in("students")).objection(Selection.parse("size=huge")))
                .contains("size cannot be huge; valid options: small");
        assertThat(CHOICES.objection(Selection.parse("colour=red")))
                .contains("this app has no choice named colour; available choices: size, data-set");
        assertThatThrownBy(() -> APP.chosen(Selection.parse("size=huge")))
                .hasMessage("size cannot be huge; valid options: small, large");
    }

    @Test
    void of_an_earlier_choice_counts_what_is_still_offered_and_would_not_come_by_itself() {
        assertThat(CHOICES.unusual(Selection.parse("data-set=iris,size=large,r=4.5")))
                .isEqualTo(Selection.parse("size=large"));
        assertThat(CHOICES.unusual(Selection.parse("data-set=gone,size=small"))).isEqualTo(Selection.NONE);
    }

    @Test
    void of_a_link_only_what_the_app_lets_choose_is_meant() {
        assertThat(CHOICES.named(Map.of("size", "large", "station", "7 north")))
                .isEqualTo(Selection.parse("size=large"));
        assertThatThrownBy(() -> CHOICES.named(Map.of("size", "<b>"))).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void a_selection_is_read_as_it_is_shown() {
        Selection selection = new Selection(Map.of("size", "large", "r", "4.5"));
        assertThat(selection).hasToString("r=4.5,size=large");
        assertThat(Selection.parse(selection.toString())).isEqualTo(selection);
        assertThat(Selection.parse("")).isEqualTo(Selection.NONE);
        for (String wrong : List.of("size", "size=", "size=a=b", "size=a,size=b", "to=a", "size=a b"))
            assertThatThrownBy(() -> Selection.parse(wrong)).as(wrong).isInstanceOf(IllegalArgumentException.class);
    }
}
