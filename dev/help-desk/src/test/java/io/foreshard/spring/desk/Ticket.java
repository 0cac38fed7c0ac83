package io.foreshard.spring.desk;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.SequenceGenerator;
import jakarta.persistence.Table;

/** At each start, Hibernate checks that the sequence still has a step of 1. */
@Entity
@Table(name = "tickets")
class Ticket {

    @Id
    @GeneratedValue(generator = "tickets_seq")
    @SequenceGenerator(name = "tickets_seq", allocationSize = 1)
    long id;

    long tenantId;
}
