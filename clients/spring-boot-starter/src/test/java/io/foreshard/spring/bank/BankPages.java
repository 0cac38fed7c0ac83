package io.foreshard.spring.bank;

import io.foreshard.spring.ForLocalCustomers;
import jakarta.persistence.EntityManager;
import java.security.Principal;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.annotation.Async;
import org.springframework.security.oauth2.jose.jws.MacAlgorithm;
import org.springframework.security.oauth2.jwt.JwsHeader;
import org.springframework.security.oauth2.jwt.JwtClaimsSet;
import org.springframework.security.oauth2.jwt.JwtEncoder;
import org.springframework.security.oauth2.jwt.JwtEncoderParameters;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.request.async.WebAsyncTask;

@RestController
class BankPages {

    private final HolderService holders;
    private final EntityManager entities;
    private final JwtEncoder tokens;

    BankPages(HolderService holders, EntityManager entities, JwtEncoder tokens) {
        this.holders = holders;
        this.entities = entities;
        this.tokens = tokens;
    }

    @RequestMapping("/holders/{way}")
    public String create(@PathVariable String way, HolderService.Form form) {
        return switch (way) {
            case "register" -> holders.register(form);
            case "replace" -> holders.replace(form);
            case "replace-undeclared" -> holders.replaceUndeclared(form);
            default -> holders.save(form);
        };
    }

    @RequestMapping("/count/undeclared")
    public long count() {
        return entities.createQuery("SELECT count(*) FROM Holder", Long.class).getSingleResult();
    }

    @RequestMapping("/count/local")
    @ForLocalCustomers
    public long localCount() {
        return count();
    }

    @RequestMapping("/count/branches")
    public long branches() {
        return entities.createQuery("SELECT count(*) FROM Branch", Long.class).getSingleResult();
    }

    @RequestMapping("/profiles/{login}")
    public long profiles(@PathVariable String login) {
        return entities.createQuery("SELECT count(*) FROM Holder WHERE login = ?1", Long.class)
                .setParameter(1, login)
                .getSingleResult();
    }

    @RequestMapping("/my/token")
    public String token(Principal user) {
        JwtClaimsSet claims = JwtClaimsSet.builder()
                .subject(user.getName())
                .claim("userId", Long.valueOf(user.getName()))
                .build();
        return tokens.encode(JwtEncoderParameters.from(
                        JwsHeader.with(MacAlgorithm.HS256).build(), claims))
                .getTokenValue();
    }

    @RequestMapping("/my/deposit")
    @Transactional
    public String deposit(Principal user, @RequestParam List<Long> amounts) {
        for (long amount : amounts) {
            Deposit deposit = new Deposit();
            deposit.holderId = Long.parseLong(user.getName());
            deposit.amount = amount;
            entities.persist(deposit);
            entities.flush();
        }
        return balance(user);
    }

    @RequestMapping("/my/balance")
    public String balance(Principal user) {
        return String.valueOf(entities.createQuery("SELECT sum(amount) FROM Deposit WHERE holderId = ?1", Long.class)
                .setParameter(1, Long.valueOf(user.getName()))
                .getSingleResult());
    }

    @RequestMapping("/my/balance/async")
    @Async
    public CompletableFuture<String> asynchronousBalance(Principal user) {
        return CompletableFuture.completedFuture(balance(user));
    }

    /** This executor has no decorator. */
    @RequestMapping("/my/balance/callable")
    public WebAsyncTask<String> callableBalance(Principal user) {
        return new WebAsyncTask<>(null, new SimpleAsyncTaskExecutor(), () -> balance(user));
    }
}
