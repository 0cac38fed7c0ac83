package io.foreshard.examples.shop;

import io.foreshard.jdbc.ForeshardDataSource;
import java.sql.SQLException;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

@RestController
class Pages {

    private final Orders orders;
    private final Wishlists wishlists;
    private final ForeshardDataSource shop;

    Pages(Orders orders, Wishlists wishlists, ForeshardDataSource shop) {
        this.orders = orders;
        this.wishlists = wishlists;
        this.shop = shop;
    }

    /** The customer gets a home in this instance's region before the first row is written. */
    @PutMapping("/customers/{customer}")
    @ResponseStatus(HttpStatus.NO_CONTENT)
    void signUp(@PathVariable("customer") String customer) throws SQLException {
        shop.signUp(customer);
        orders.open(customer);
    }

    @GetMapping("/customers/{customer}")
    Account account(@PathVariable("customer") String customer) {
        return orders.account(customer).orElseThrow(Pages::unknown);
    }

    @PostMapping("/customers/{customer}/orders")
    @ResponseStatus(HttpStatus.CREATED)
    void order(@PathVariable("customer") String customer, @RequestBody Order order) {
        if (!orders.place(customer, order)) {
            throw unknown();
        }
    }

    @PutMapping("/customers/{customer}/language/{language:[a-z]{2}}")
    @ResponseStatus(HttpStatus.NO_CONTENT)
    void chooseLanguage(@PathVariable("customer") String customer, @PathVariable("language") String language) {
        wishlists.chooseLanguage(customer, language);
    }

    @GetMapping("/customers/{customer}/wishlist")
    Wishlists.Wishlist wishlist(@PathVariable("customer") String customer) {
        return wishlists.of(customer);
    }

    @PostMapping("/customers/{customer}/wishlist/{article:\\w{1,64}}")
    @ResponseStatus(HttpStatus.CREATED)
    void addToWishlist(@PathVariable("customer") String customer, @PathVariable("article") String article) {
        wishlists.add(customer, article);
    }

    private static ResponseStatusException unknown() {
        return new ResponseStatusException(HttpStatus.NOT_FOUND, "there is no such customer");
    }
}
