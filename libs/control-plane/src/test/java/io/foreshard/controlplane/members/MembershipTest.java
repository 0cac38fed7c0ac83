package io.foreshard.controlplane.members;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class MembershipTest {

    @Test
    void aMemberDeclaresTheLevelThatRelease06WaitsFor() {
        var member = Membership.encode(new Membership.Member("present", "here", 1));

        assertEquals(4, member.path("protocolLevel").asInt());
    }
}
