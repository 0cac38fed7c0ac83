package io.foreshard.whatif.files;

import java.util.Set;

/** Knows the states of the USA and the larger provinces of Canada, many of whose codes are also those of countries. Stateless. */
final class States {

    private static final Set<String> NAMES = Set.of("""
            al alabama ak alaska az arizona ar arkansas ca california co colorado ct connecticut de delaware dc
            districtofcolumbia fl florida ga georgia hi hawaii id idaho il illinois in indiana ia iowa ks kansas ky
            kentucky la louisiana me maine md maryland ma massachusetts mi michigan mn minnesota ms mississippi mo
            missouri mt montana ne nebraska nv nevada nh newhampshire nj newjersey nm newmexico ny newyork nc
            northcarolina nd northdakota oh ohio ok oklahoma or oregon pa pennsylvania ri rhodeisland sc southcarolina
            sd southdakota tn tennessee tx texas ut utah vt vermont va virginia wa washington wv westvirginia wi
            wisconsin wy wyoming ab alberta bc britishcolumbia mb manitoba nb newbrunswick ns novascotia on ontario qc
            quebec sk saskatchewan""".split("\\s+"));

    private States() {}

    static boolean contains(String value) {
        return NAMES.contains(LogSample.plain(value));
    }
}
