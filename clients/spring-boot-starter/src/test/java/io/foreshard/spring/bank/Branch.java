package io.foreshard.spring.bank;

import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.SequenceGenerator;
import jakarta.persistence.Table;

/** Its generator names the sequence of a serial column, which has a step of 16 once it is separated. */
@Entity
@Cacheable
@Table(name = "branches")
class Branch {

    @Id
    @GeneratedValue(generator = "branches_id_seq")
    @SequenceGenerator(name = "branches_id_seq", allocationSize = 1)
    long id;
}
