package io.foreshard.cli;

import io.foreshard.partitions.Remnant;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The places that an operator has searched because Foreshard cannot. Data that Foreshard sees is never excused. */
public final class CheckedPlaces {

    @Option(
            names = "--checked",
            paramLabel = "PLACE",
            split = ",",
            description = "Places that the command cannot search, and in which you have found nothing yourself")
    private List<String> names = new ArrayList<>();

    public boolean excuses(Remnant remnant) {
        return !remnant.kind().isSeen() && names.contains(remnant.name());
    }

    /** What an operator does about such a place. */
    public static String remedy(Remnant.Kind kind, List<String> places) {
        return kind.isSeen()
                ? kind.remedy()
                : kind.remedy() + ". If you have searched there yourself, add --checked " + String.join(",", places);
    }
}
