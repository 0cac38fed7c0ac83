package io.foreshard.spring.bank;

import io.foreshard.spring.FindCustomer;
import io.foreshard.spring.NewCustomer;
import jakarta.persistence.EntityManager;
import java.util.UUID;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** The pages of an instance with {@code foreshard.group=club}. Its customers have UUIDs, and Flyway creates their table. */
@RestController
@Transactional
class ClubPages {

    private final EntityManager entities;

    ClubPages(EntityManager entities) {
        this.entities = entities;
    }

    @RequestMapping("/club/join")
    @NewCustomer(ClubMember.class)
    public String join(@RequestParam String name) {
        ClubMember member = new ClubMember();
        member.name = name;
        entities.persist(member);
        return String.valueOf(member.id);
    }

    @RequestMapping("/club/name")
    @FindCustomer("#id")
    public String name(@RequestParam UUID id) {
        return entities.find(ClubMember.class, id).name;
    }
}
