package io.foreshard.spring.site;

import io.foreshard.spring.FindCustomer;
import io.foreshard.spring.NewCustomer;
import jakarta.persistence.EntityManager;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.dao.DataAccessException;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.multipart.MultipartFile;
import org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody;

@RestController
class SitePages {

    private static final String USER = "X-User";

    private final JdbcTemplate database;
    private final EntityManager entities;
    private final TransactionTemplate transactions;
    private final AsyncTaskExecutor executor;

    SitePages(
            JdbcTemplate database,
            EntityManager entities,
            TransactionTemplate transactions,
            AsyncTaskExecutor executor) {
        this.database = database;
        this.entities = entities;
        this.transactions = transactions;
        this.executor = executor;
    }

    private String text(String sql, Object... parameters) {
        return Objects.requireNonNull(database.queryForObject(sql, String.class, parameters));
    }

    private String note(long user, String body) {
        return text("INSERT INTO notes (user_id, body) VALUES (?, ?) RETURNING id", user, body);
    }

    private String countOnAnotherThread(String note) {
        return executor.submitCompletable(() -> text("SELECT count(*) FROM notes WHERE id = ?::bigint", note))
                .join();
    }

    private static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @RequestMapping("/up")
    public String up() {
        return "ok";
    }

    @RequestMapping("/page")
    public String email(@RequestHeader(USER) long user) {
        return text("SELECT email FROM users WHERE id = ?", user);
    }

    @RequestMapping("/upload")
    public String upload(@RequestHeader(USER) long user, @RequestParam MultipartFile file) {
        note(user, "upload");
        return Long.toString(file.getSize());
    }

    @RequestMapping("/raw")
    public String raw(InputStream body) throws IOException {
        return Integer.toString(body.readAllBytes().length);
    }

    @RequestMapping("/job")
    public String job(@RequestHeader(USER) long user) {
        return countOnAnotherThread(note(user, "job"));
    }

    @RequestMapping("/on_commit")
    public String onCommit(@RequestHeader(USER) long user) {
        StringBuilder count = new StringBuilder();
        transactions.executeWithoutResult(status -> {
            String note = note(user, "on_commit");
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    count.append(countOnAnotherThread(note));
                }
            });
        });
        return count.toString();
    }

    @RequestMapping("/durable")
    public String durable(@RequestHeader(USER) long user) {
        transactions.executeWithoutResult(status -> note(user, "durable"));
        transactions.executeWithoutResult(status -> {
            note(user, "undone");
            status.setRollbackOnly();
        });
        return "ok";
    }

    @RequestMapping("/failed")
    public String failed(@RequestHeader(USER) long user) {
        note(user, "failed");
        throw new IllegalStateException("the page fails after its write");
    }

    @RequestMapping("/swallowed")
    public String swallowed(@RequestHeader(USER) long user) {
        note(user, "before");
        try {
            return text("SELECT 1/0");
        } catch (DataAccessException expected) {
            note(user, "after");
            return "ok";
        }
    }

    @RequestMapping("/slow")
    public String slow(@RequestHeader(USER) long user) {
        note(user, "first");
        pause(500);
        note(user, "second");
        return "ok";
    }

    @RequestMapping("/afterwards")
    public String afterwards(@RequestHeader(USER) long user) {
        note(user, "answer");
        executor.execute(() -> {
            pause(300);
            note(user, "afterwards");
        });
        return "ok";
    }

    @RequestMapping("/library")
    public String library() {
        pause(50);
        return executor.submitCompletable(() -> text("SELECT 'ok'")).join();
    }

    @RequestMapping("/export")
    public StreamingResponseBody export(@RequestHeader(USER) long user) {
        return out -> {
            for (int line = 0; line < 3; line++) {
                out.write((email(user) + "\n").getBytes(StandardCharsets.UTF_8));
                out.flush();
                pause(150);
            }
        };
    }

    /** The stream ends with the write that fails after the client has left. */
    @RequestMapping("/events")
    public ResponseEntity<StreamingResponseBody> events(@RequestHeader(USER) long user) {
        note(user, "events");
        return ResponseEntity.ok()
                .header("Content-Type", "text/event-stream")
                .header("X-Accel-Buffering", "no")
                .body(out -> {
                    while (true) {
                        out.write(("data: " + email(user) + "\n\n").getBytes(StandardCharsets.UTF_8));
                        out.flush();
                        pause(200);
                    }
                });
    }

    @PostMapping("/users")
    @FindCustomer(column = "users.email", value = "#email")
    @FindCustomer(column = "users.email", value = "#other")
    @NewCustomer(SiteUser.class)
    @Transactional
    public String register(@RequestParam String email, @RequestParam(defaultValue = "none") String other) {
        SiteUser user = new SiteUser();
        user.email = email;
        entities.persist(user);
        return "created";
    }

    @PostMapping("/login")
    @FindCustomer(column = "users.email", value = "#email")
    public String login(@RequestParam String email) {
        return text("SELECT count(*) FROM users WHERE email = ?", email).equals("0") ? "unknown" : "known";
    }
}
