package io.foreshard.spring.site;

import io.foreshard.spring.CustomerId;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import org.jspecify.annotations.Nullable;

@Entity
@Table(name = "users")
class SiteUser {

    @Id
    @CustomerId(sequence = "users_id_seq")
    @Nullable
    Long id;

    String email = "";
}
