package io.foreshard.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a bean's method, with its transaction, for whichever customers are in this region's database. It suits a job that runs in every region. Without
 * it, work that has no customer cannot use the group's tables. As with {@code @Transactional}, the call has to come from another bean or from the scheduler.
 *
 * <pre>
 * &#64;Scheduled(cron = "0 0 1 * * *")
 * &#64;ForLocalCustomers
 * public void removeInactiveUsers()
 * </pre>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface ForLocalCustomers {}
