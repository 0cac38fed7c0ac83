package io.foreshard.spring.bank;

import io.foreshard.spring.CustomerId;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.SequenceGenerator;
import jakarta.persistence.Table;
import org.jspecify.annotations.Nullable;

@Entity
@Table(name = "holders")
class Holder {

    @Id
    @CustomerId(sequence = "ids")
    @SequenceGenerator(name = "ids", sequenceName = "ids")
    @Nullable
    Long id;

    String login = "";
    String email = "";
    String password = "";
}
