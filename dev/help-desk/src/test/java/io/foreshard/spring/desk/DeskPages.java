package io.foreshard.spring.desk;

import jakarta.servlet.http.HttpSession;
import java.security.Principal;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

@RestController
class DeskPages {

    private final TicketService tickets;
    private final Semaphore paused = new Semaphore(0);
    private final Semaphore resumed = new Semaphore(0);

    DeskPages(TicketService tickets) {
        this.tickets = tickets;
    }

    /** Runs three transactions, and answers with the note that the session's last ticket had. */
    @PostMapping("/open")
    List<Object> open(Principal user, HttpSession session, @RequestParam("note") String note) {
        String lastNote = String.valueOf(session.getAttribute("note"));
        session.setAttribute("note", note);
        return List.of(lastNote, tickets.secrets(), tickets.open(Long.parseLong(user.getName())), tickets.secrets());
    }

    @PostMapping("/close")
    int close(Principal user) {
        return tickets.closeAll(Long.parseLong(user.getName())).join();
    }

    /** Waits between two transactions, as for another service. */
    @PostMapping("/pause")
    List<Object> pause() throws InterruptedException {
        List<?> before = tickets.secrets();
        paused.release();
        resumed.acquire();
        return List.of(before, tickets.secrets());
    }

    @PostMapping("/await-pause")
    void awaitPause() throws InterruptedException {
        paused.acquire();
    }

    @PostMapping("/resume")
    void resume() {
        resumed.release();
    }
}
