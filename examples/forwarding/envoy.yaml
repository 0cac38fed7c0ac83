# The Envoy of one region, here us-east. It brings each request to the region in which its customer is at home.
# No test runs this file: it follows Envoy's documentation. docs/guides/forwarding.md explains the design.
#
# A retry of Envoy keeps its route, so a request passes two listeners: "clients" repeats it after a refusal, and "look-up" routes each attempt anew.
# Your site's logins belong into "clients", before its router. The other two listeners check none.
static_resources:
  listeners:
    - name: clients
      address: {socket_address: {address: 127.0.0.1, port_value: 8010}}
      # Envoy can repeat only a request whose body fits into this buffer.
      per_connection_buffer_limit_bytes: 1048576
      filter_chains:
        - filters:
            - name: envoy.filters.network.http_connection_manager
              typed_config:
                "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
                stat_prefix: clients
                use_remote_address: true
                route_config:
                  virtual_hosts:
                    - name: shop
                      domains: ["*"]
                      # This overwrites a client's x-envoy-attempt-count, and the next line removes what else a client could forge.
                      include_request_attempt_count: true
                      request_headers_to_remove: [foreshard-region, foreshard-partition, foreshard-customer, foreshard-sign-up, foreshard-found, foreshard-named]
                      routes:
                        - match: {prefix: /}
                          route:
                            cluster: look-up
                            timeout: 60s
                            retry_policy:
                              retry_on: retriable-status-codes
                              retriable_status_codes: [421]
                              num_retries: 8
                              # The sidecar makes the pauses.
                              retry_back_off: {base_interval: 0.001s, max_interval: 0.005s}
                http_filters:
                  - name: envoy.filters.http.router
                    typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}

    - name: look-up
      # Whoever can open this socket has passed the site's login. The mode is 0600.
      address: {pipe: {path: /run/foreshard/envoy.socket, mode: 384}}
      filter_chains:
        - filters:
            - name: envoy.filters.network.http_connection_manager
              typed_config:
                "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
                stat_prefix: look_up
                route_config:
                  virtual_hosts:
                    - name: shop
                      domains: ["*"]
                      # Each other region has a route here, and a cluster below. The timeout of "clients" is the only one.
                      routes:
                        - match: {prefix: /, headers: [{name: foreshard-region, string_match: {exact: eu-west}}]}
                          route: {cluster: eu-west, timeout: 0s}
                        - match: {prefix: /}
                          route: {cluster: application, timeout: 0s}
                http_filters:
                  # The look-up is no access check. With ext_authz, the sidecar's 400, 401 and 403 would reach the client.
                  - name: envoy.filters.http.lua
                    typed_config:
                      "@type": type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua
                      default_source_code:
                        inline_string: |
                          function envoy_on_request(request)
                            local headers = request:headers()
                            -- The customer and the sign-up depend on your application. A claim of a verified token can take the path's place.
                            local customer, rest = headers:get(":path"):match("^/customers/([^/?]+)([^?]*)")
                            if customer == nil then
                              return
                            end
                            local home = request:httpCall("sidecar", {
                              [":method"] = "GET",
                              [":path"] = "/v1/route/shop",
                              [":authority"] = "sidecar",
                              -- With sidecar.users: ["authorization"] = "Basic BASE64_OF_NAME:PASSWORD",
                              ["foreshard-customer"] = customer,
                              ["foreshard-method"] = headers:get(":method"),
                              ["foreshard-attempt"] = headers:get("x-envoy-attempt-count") or "1",
                              ["foreshard-sign-up"] = tostring(headers:get(":method") == "PUT" and rest == "")
                            }, "", 4000)
                            -- A changed header makes Envoy choose the route again. After any other answer, the request stays in this region.
                            if home[":status"] == "200" then
                              request:headers():replace("foreshard-region", home["foreshard-region"])
                              request:headers():replace("foreshard-partition", home["foreshard-partition"])
                            end
                          end
                  - name: envoy.filters.http.router
                    typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}

    # The proxies of the other regions arrive here. Their sites have checked the login and their sidecars have logged the access.
    - name: proxies
      address: {socket_address: {address: 127.0.0.1, port_value: 8011}}
      filter_chains:
        # Replace this address by those of the other regions' proxies. Envoy closes all other connections.
        - filter_chain_match: {direct_source_prefix_ranges: [{address_prefix: 127.0.0.1, prefix_len: 32}]}
          filters:
            - name: envoy.filters.network.http_connection_manager
              typed_config:
                "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
                stat_prefix: proxies
                route_config:
                  virtual_hosts:
                    - name: shop
                      domains: ["*"]
                      routes: [{match: {prefix: /}, route: {cluster: application, timeout: 0s}}]
                http_filters:
                  - name: envoy.filters.http.router
                    typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}

  clusters:
    - name: look-up
      # By default only three requests may be repeated at a time, and all requests of a moving customer are.
      circuit_breakers: {thresholds: [{max_retries: 1024}]}
      load_assignment:
        cluster_name: look-up
        endpoints: [{lb_endpoints: [{endpoint: {address: {pipe: {path: /run/foreshard/envoy.socket}}}}]}]
    - name: sidecar
      connect_timeout: 1s
      load_assignment:
        cluster_name: sidecar
        endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: 6480}}}}]}]
    - name: application
      load_assignment:
        cluster_name: application
        endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: 8000}}}}]}]
    - name: eu-west
      load_assignment:
        cluster_name: eu-west
        endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: 8021}}}}]}]
