package io.foreshard.spring.bank;

import java.util.Optional;
import org.springframework.data.jpa.repository.JpaRepository;

interface HolderRepository extends JpaRepository<Holder, Long> {

    Optional<Holder> findByLoginOrEmailIgnoreCase(String login, String email);
}
