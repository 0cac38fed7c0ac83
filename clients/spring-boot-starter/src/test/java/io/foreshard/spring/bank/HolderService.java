package io.foreshard.spring.bank;

import io.foreshard.spring.FindCustomer;
import io.foreshard.spring.NewCustomer;
import java.util.List;
import org.springframework.http.HttpStatus;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.core.userdetails.UsernameNotFoundException;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.server.ResponseStatusException;

@Service
@Transactional
class HolderService implements UserDetailsService {

    private final HolderRepository holders;

    public record Form(String login, String email, String password) {}

    HolderService(HolderRepository holders) {
        this.holders = holders;
    }

    @Override
    @FindCustomer(column = "bank.holders.login", value = "#name")
    @FindCustomer(column = "bank.holders.email", value = "#name")
    public UserDetails loadUserByUsername(String name) {
        Holder holder =
                holders.findByLoginOrEmailIgnoreCase(name, name).orElseThrow(() -> new UsernameNotFoundException(name));
        return new User(String.valueOf(holder.id), holder.password, List.of());
    }

    @FindCustomer(column = "bank.holders.login", value = "#form.login")
    @FindCustomer(column = "bank.holders.email", value = "#form.email")
    @NewCustomer(Holder.class)
    public String register(Form form) {
        if (holders.findByLoginOrEmailIgnoreCase(form.login(), form.email()).isPresent()) {
            throw new ResponseStatusException(HttpStatus.CONFLICT);
        }
        return save(form);
    }

    @FindCustomer(column = "bank.holders.login", value = "#form.login")
    @FindCustomer(column = "bank.holders.email", value = "#form.email")
    @NewCustomer(value = Holder.class, replacesFound = true)
    public String replace(Form form) {
        holders.findByLoginOrEmailIgnoreCase(form.login(), "")
                .ifPresent(found -> deleteInactive(found, HttpStatus.CONFLICT));
        holders.findByLoginOrEmailIgnoreCase("", form.email())
                .ifPresent(found -> deleteInactive(found, HttpStatus.BAD_REQUEST));
        return save(form);
    }

    private void deleteInactive(Holder holder, HttpStatus refusal) {
        if (holder.login.startsWith("active-")) {
            throw new ResponseStatusException(refusal);
        }
        holders.delete(holder);
        holders.flush();
    }

    @FindCustomer(column = "bank.holders.login", value = "#form.login")
    @NewCustomer(Holder.class)
    public String replaceUndeclared(Form form) {
        return replace(form);
    }

    public String save(Form form) {
        Holder holder = new Holder();
        holder.login = form.login();
        holder.email = form.email();
        holder.password = "{noop}" + form.password();
        return String.valueOf(holders.save(holder).id);
    }
}
