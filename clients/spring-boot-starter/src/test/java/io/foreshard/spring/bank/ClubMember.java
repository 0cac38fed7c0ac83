package io.foreshard.spring.bank;

import io.foreshard.spring.CustomerId;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

@Entity
@Table(schema = "club", name = "members")
class ClubMember {

    @Id
    @CustomerId
    @Nullable
    UUID id;

    String name = "";
}
