package io.foreshard.core.homes;

import io.foreshard.core.Home;
import java.util.Optional;

/** How far one process has got with the home of one customer. {@link HomeProtocol} leads from one such state to the next. Immutable. */
public final class HomeChange {

    private final String customerId;
    private final HomeGoal goal;
    private final HomePhase phase;
    private final int attempt;
    private final Optional<HomeFacts> facts;

    private HomeChange(String customerId, HomeGoal goal, HomePhase phase, int attempt, Optional<HomeFacts> facts) {
        this.customerId = customerId;
        this.goal = goal;
        this.phase = phase;
        this.attempt = attempt;
        this.facts = facts;
    }

    public static HomeChange begin(String customerId, HomeGoal goal) {
        return new HomeChange(customerId, goal, HomePhase.LOOKING, 1, Optional.empty());
    }

    public String customerId() {
        return customerId;
    }

    public HomePhase phase() {
        return phase;
    }

    /** Returns the reservation that is being completed, and throws if none was found or made. */
    public Reservation reservation() {
        return facts().reservation().orElseThrow();
    }

    /** Returns the home that accepts the customer's new items. It is known as soon as the stores have decided, even if etcd fails afterwards. */
    public Optional<Home> home() {
        boolean isDecided = phase.stage() == HomePhase.Stage.PUBLICATION || phase == HomePhase.SETTLED;
        return isDecided ? Optional.of(facts().home()) : Optional.empty();
    }

    public boolean hasEnded() {
        return phase.stage() == HomePhase.Stage.END;
    }

    /** Returns what has to be done now, and throws if the change has ended. */
    public HomeEffect effect() {
        return switch (phase) {
            case LOOKING -> new HomeEffect.Look(customerId);
            case RESTORING -> new HomeEffect.Restore(facts().view(), lostHome().orElseThrow());
            case PROBING -> new HomeEffect.FindValue(facts().view().present().partition());
            case RESERVING -> facts().needed().orElseThrow();
            case CLOSING_EMPTY -> new HomeEffect.Assign(present().partition(), next());
            case OPENING_EMPTY -> new HomeEffect.Assign(next().partition(), next());
            case SURVEYING, LISTING -> new HomeEffect.ListKnown(present().partition());
            case PINNING -> new HomeEffect.Pin(present().partition(), items().atPresent());
            case CLOSING -> new HomeEffect.HandOver(present().partition(), next());
            case READING_ENTRIES -> new HomeEffect.ReadEntries();
            case KEEPING ->
                new HomeEffect.Keep(
                        present().partition(),
                        items().stayingAt(present()),
                        present().epoch(),
                        next());
            case COMPARING -> new HomeEffect.ListKnown(next().partition());
            case DISOWNING -> new HomeEffect.Disown(next().partition(), items().unknownAtNext(), next());
            case ENTERING -> new HomeEffect.AddEntries(reservation(), items().withoutEntry());
            case OPENING -> new HomeEffect.HandOver(next().partition(), next());
            case PUBLISHING -> new HomeEffect.End(reservation(), true);
            case CANCELLING -> new HomeEffect.End(reservation(), false);
            case SETTLED, HAS_DATA, CONTENDED -> throw new IllegalStateException(this + " has ended");
        };
    }

    private Home present() {
        return reservation().present();
    }

    private Home next() {
        return reservation().next();
    }

    /** Returns the home that a store has answered for, if the map names an older one. */
    Optional<Home> lostHome() {
        return goal instanceof HomeGoal.AllowedHome allowed
                        && facts().view().present().epoch() < allowed.known().epoch()
                        && facts().view().forgottenUpTo() < allowed.known().epoch()
                ? Optional.of(allowed.known())
                : Optional.empty();
    }

    HomeGoal goal() {
        return goal;
    }

    int attempt() {
        return attempt;
    }

    HomeFacts facts() {
        return facts.orElseThrow();
    }

    KnownItems items() {
        return facts().items();
    }

    HomeChange informedBy(HomeSignal signal) {
        HomeFacts learned =
                signal instanceof HomeSignal.Seen seen ? HomeFacts.of(seen.view(), goal) : facts().after(phase, signal);
        return new HomeChange(customerId, goal, phase, attempt, Optional.of(learned));
    }

    HomeChange enter(HomePhase to) {
        return switch (to) {
            case LOOKING -> new HomeChange(customerId, goal, to, attempt + 1, Optional.empty());
            case PUBLISHING -> new HomeChange(customerId, goal, to, attempt, facts.map(HomeFacts::opened));
            default -> new HomeChange(customerId, goal, to, attempt, facts);
        };
    }

    @Override
    public String toString() {
        return "the change of the home of " + customerId + " in phase " + phase;
    }
}
