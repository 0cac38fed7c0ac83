package io.foreshard.spring.desk;

import io.foreshard.spring.ForLocalCustomers;
import jakarta.persistence.EntityManager;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
class TicketService {

    private final EntityManager entities;
    private final JdbcTemplate sql;
    private final String jobCondition;

    /** @param jobCondition limits a job over all customers to those whose rows it may write */
    TicketService(EntityManager entities, JdbcTemplate sql, @Value("${job-condition:true}") String jobCondition) {
        this.entities = entities;
        this.sql = sql;
        this.jobCondition = jobCondition;
    }

    /** Only row-level security keeps the other tenants' secrets out of the result. */
    @Transactional(readOnly = true)
    public List<?> secrets() {
        return entities.createNativeQuery("SELECT secret FROM tenants").getResultList();
    }

    /** Returns the number of the tenant's tickets. */
    @Transactional
    public long open(long tenant) {
        Ticket ticket = new Ticket();
        ticket.tenantId = tenant;
        entities.persist(ticket);
        return entities.createQuery("SELECT count(*) FROM Ticket WHERE tenantId = :tenant", Long.class)
                .setParameter("tenant", tenant)
                .getSingleResult();
    }

    @Async
    public CompletableFuture<Integer> closeAll(long tenant) {
        return CompletableFuture.completedFuture(sql.update(
                "UPDATE tickets SET closed_by = ? WHERE tenant_id = ? AND closed_by IS NULL",
                TenantDataSource.currentTenant(),
                tenant));
    }

    @Scheduled(fixedDelay = 500)
    @SchedulerLock(name = "reminders")
    @ForLocalCustomers
    public void remind() {
        sql.update("UPDATE tickets SET reminders = reminders + 1 WHERE reminders = 0 AND closed_by IS NOT NULL AND "
                + jobCondition);
    }
}
