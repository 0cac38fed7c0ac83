package io.foreshard.spring.desk;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.SequenceGenerator;
import jakarta.persistence.Table;

/** Its generator names the sequence of a serial column, which has a step of 16 once it is separated. */
@Entity
@Table(name = "attachments")
class Attachment {

    @Id
    @GeneratedValue(generator = "attachments_id_seq")
    @SequenceGenerator(name = "attachments_id_seq", allocationSize = 1)
    long id;
}
