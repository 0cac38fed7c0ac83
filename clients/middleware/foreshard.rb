# frozen_string_literal: true

require "erb"
require "json"
require "rack/body_proxy"

# Foreshard's middleware for Rails. docs/guides/existing-applications.md explains it and its options.
module Foreshard
  # Bypasses the query cache, and leaves the thread without a connection if it had none.
  def self.select_row(model, expressions, *values)
    model.connection_pool.with_connection do |connection|
      connection.execute("SELECT #{values.empty? ? expressions : model.sanitize_sql([expressions, *values])}").values.first
    end
  end

  def self.select(model, expression, *values)
    select_row(model, expression, *values).first
  end

  # Gives the row of a new customer the id under which it has signed up. Any other, such as an invited user, may exist in another region already.
  module DrawnId
    def self.included(model)
      model.before_create(prepend: true) do
        customer = Thread.current[:foreshard_new_customer]
        next unless customer
        raise "Foreshard: a customer's request cannot create another customer" if customer.empty? || model.unscoped.exists?(customer)

        self.id = customer
      end
    end
  end

  # Keeps a customer from moving. It needs no transaction and no connection meanwhile, so both stay the application's.
  class Hold
    REFUSALS = %w[FS001 FS002 40001].freeze
    IMPOSSIBLE_CUSTOMER = "22P02"
    NOT_INSTALLED = %w[3F000 42883].freeze

    def initialize(model, group, customer)
      @model = model
      @group = group
      @customer = customer
    end

    # Returns whether the request may be served here. The application itself answers for an id that no customer can have.
    def take(seconds, leftovers = nil)
      call = ["foreshard_tables.hold(?, ?, ?)", @group, @customer, seconds]
      @id = leftovers ? leftovers.select_at_begin(@model, *call) : Foreshard.select(@model, *call)
      true
    rescue ActiveRecord::StatementInvalid => e
      state = e.cause.try(:result)&.error_field(PG::PG_DIAG_SQLSTATE)
      return false if REFUSALS.include?(state)
      raise "The fence is missing or older than this middleware: run foreshard tables install #{@group}" if NOT_INSTALLED.include?(state)

      state == IMPOSSIBLE_CUSTOMER || raise
    end

    # A streamed body and the server's callbacks belong to the request. An event stream and a hijacked connection have no end to wait for.
    def release_after(env, (status, headers, body))
      if event_stream?(headers) && body.respond_to?(:each)
        release
        body = EventStream.new(body, self)
      elsif status.to_i < 200
        release
      else
        body = release_at_the_end(env, body)
      end
      [status, headers, body]
    end

    # The request's work is done, so a failure is only logged. The hold then expires.
    def release
      Foreshard.select(@model, "foreshard_tables.release_hold(?)", @id) if @id
      @id = nil
    rescue ActiveRecord::ActiveRecordError => e
      @model.logger&.warn("Foreshard could not release a hold: #{e.message}")
    end

    def at_home?
      Foreshard.select(@model, "foreshard_tables.is_home(?, CAST(? AS text))::text", @group, @customer) == "true"
    rescue ActiveRecord::ConnectionTimeoutError
      true # The streams may occupy the whole pool. That is no reason to end one, and the next check asks again.
    end

    private

    def event_stream?(headers)
      (headers["Content-Type"] || headers["content-type"]).to_s.start_with?("text/event-stream")
    end

    # The server runs its callbacks even if an outer middleware drops the body without closing it.
    def release_at_the_end(env, body)
      callbacks = env["rack.after_reply"] || []
      callbacks << method(:release)
      return body unless callbacks.one?
      return Rack::BodyProxy.new(body) { release } unless body.instance_of?(Array)

      release
      body
    end
  end

  # Ends an event stream whose customer has left, so that the client connects again and reaches the new home.
  class EventStream
    HOME_CHECK_SECONDS = 1

    def initialize(body, hold)
      @body = body
      @hold = hold
    end

    # A check may wait for the pool, so it has a thread of its own and delays no event.
    def each
      watcher = Thread.new { watch }
      @body.each do |event|
        yield event
        break unless watcher.alive?
      end
    ensure
      @ended = true
    end

    def close
      @body.close if @body.respond_to?(:close)
    end

    private

    def watch
      loop do
        sleep HOME_CHECK_SECONDS
        break if @ended || !@hold.at_home?
      end
    end
  end

  # Finds the value by which the sidecars can look a request's customer up.
  class LookUps
    MAX_VALUE = 256

    def initialize(rules)
      @rules = rules
    end

    def question(request)
      @rules.each do |rule|
        path = rule.fetch(:path, //).match(request.path)
        value = path && value_of(request, rule, path)
        value = value.is_a?(String) ? value.scrub.strip : ""
        return { "look-up" => rule.fetch(:column), "value" => value } if value.length.between?(1, MAX_VALUE)
      end
      {}
    end

    private

    def value_of(request, rule, path)
      return request.headers[rule[:header]].to_s.split.last if rule[:header]

      rule[:field] ? field(request, Array(rule[:field])) : Rack::Utils.unescape_path(path[1].to_s)
    end

    def field(request, names)
      fields = request.query_parameters.merge(request.request_parameters)
      names.reduce(fields) { |inner, name| inner[name] if inner.is_a?(Hash) }
    rescue ActionController::BadRequest, ActionDispatch::Http::Parameters::ParseError, EOFError
      nil # What a malformed body means is for the application to decide.
    end
  end

  # Keeps a rollback from bringing back what an earlier request has set for the session, such as its tenant. A function or the driver's own connection
  # can set it unseen, so the values are compared. They are read by statements that are sent anyway.
  class Leftovers
    NAMES_IN_DATABASE = <<~'SQL'
      array_to_string(ARRAY(
        SELECT DISTINCT lower(coalesce(found[1], found[2])) FROM (
          SELECT CASE WHEN prosrc = '' THEN pg_get_functiondef(oid) ELSE prosrc END FROM pg_catalog.pg_proc
          WHERE oid >= 16384 AND pronamespace::regnamespace::text NOT IN ('foreshard', 'foreshard_tables')
          UNION ALL SELECT concat(qual, with_check) FROM pg_catalog.pg_policies
          UNION ALL SELECT definition FROM pg_catalog.pg_views WHERE schemaname NOT IN ('pg_catalog', 'information_schema')
        ) code (body), regexp_matches(body, '(?:current_setting|set_config)\s*\(\s*''(\w+\.[\w.]+)''|\mset\s+(?:session\s+)?"?(\w+\.[\w.]+)', 'gi') found
        WHERE lower(coalesce(found[1], found[2])) NOT IN (SELECT lower(name) FROM pg_catalog.pg_settings WHERE context <> 'user')), ' ')
    SQL
    VALUES = "(SELECT json_object_agg(name, current_setting(name, true))::text FROM unnest(ARRAY[?]) name)"
    SET_AT_CONNECT = %w[search_path role].freeze # The role comes last, since it may lack the right to set the others.

    def initialize(declared, on_found)
      @on_found = on_found
      # The application has named these, or a request has changed them and the next one has found its values.
      @lasting = Array(declared).map { |name| name.to_s.downcase }
      @set_without_customer = []
    end

    # Returns the value of the expression.
    def select_at_begin(model, expression, *values)
      result, text = Foreshard.select_row(model, "#{expression}, #{VALUES}", *values, names(model))
      session = session_of(model)
      session[:at_begin] = JSON.parse(text)
      found = (session.delete(:changed).to_a & session[:at_begin].to_a).map(&:first)
      @lasting |= found
      @on_found.call if found.any?
      result
    end

    # Only after the commit do the values lack what SET LOCAL has set. The request has succeeded, so a failure is only logged.
    def note_end(model)
      values = values_of(model).select { |_, value| value.present? }
      session = session_of(model)
      is_in_test = model.connection_pool.with_connection(&:transaction_open?) # A test's transaction keeps local values too.
      session[:changed] = values.to_a - session.fetch(:at_begin, values).to_a unless is_in_test
    rescue ActiveRecord::ActiveRecordError => e
      model.logger&.warn("Foreshard could not read the settings of a connection: #{e.message}")
    end

    # Such a request sends no statement of ours, so only its text shows what it leaves.
    def note_without_customer(names)
      @set_without_customer |= names & SET_AT_CONNECT
    end

    # Gives the settings the values of a new connection. Making the request's own again could keep a right that the rollback has to end.
    def remove(model, set_by_request)
      # A request may change the role only for a while, and the rollback then rightly restores that of an outer middleware.
      names = @lasting | (set_by_request - (SET_AT_CONNECT - @set_without_customer))
      model.connection_pool.with_connection do |connection|
        next reconnect_without(model, connection, names) if (names & SET_AT_CONNECT).any? && !connection.transaction_open?

        (names - SET_AT_CONNECT).each { |name| Foreshard.select(model, "set_config(?, NULL, false)", name) }
      end
    rescue ActiveRecord::ActiveRecordError, PG::Error
      model.connection_pool.with_connection(&:disconnect!)
    end

    private

    def names(model)
      @names ||= Foreshard.select(model, NAMES_IN_DATABASE).split.select { |name| readable?(model, name) } + SET_AT_CONNECT
    end

    # An extension may hide some of its settings from the application's role.
    def readable?(model, name)
      model.transaction(requires_new: true) { Foreshard.select(model, "current_setting(?, true)", name) }
      true
    rescue ActiveRecord::StatementInvalid => e
      e.cause.is_a?(PG::InsufficientPrivilege) ? false : raise
    end

    def values_of(model)
      JSON.parse(Foreshard.select(model, VALUES, names(model)))
    end

    def session_of(model)
      model.connection_pool.with_connection do |connection|
        connection.instance_variable_get(:@foreshard_settings) || connection.instance_variable_set(:@foreshard_settings, {})
      end
    end

    # The default of a role or a search path may allow more than what the application sets when it connects.
    def reconnect_without(model, connection, names)
      kept = values_of(model).except(*names).select { |_, value| value.present? }
      connection.reconnect!
      kept.each { |name, value| Foreshard.select(model, "set_config(?, ?, false)", name, value) }
    end
  end

  # Warns of a SET that a rollback replaces with the previous request's value, and collects the settings that requests make for the session.
  class SettingWatcher
    NAME = /(\w+\.[\w.]+|role\b|schema\b|search_path\b)/i
    SETS_NAME = %r{(?:\A|;|\*/)\s*set\s+(?:session\s+)?"?#{NAME}|set_config\s*\(\s*'#{NAME}'(?=[^;]{0,1000}?,\s*false\s*\))}i
    WARNING = 'Foreshard: with the option "atomic", a request has changed a setting of its session, so code could run with the value of the previous ' \
              "request. If the setting names the tenant, use SET LOCAL in the request, or set it in a middleware before Foreshard's."

    attr_reader :leftovers

    def initialize(declared)
      @leftovers = Leftovers.new(declared, method(:warn_once))
      ActiveSupport::Notifications.subscribe("sql.active_record") { |*, statement| check(statement) }
    end

    # The block runs a transaction, and returns whether it has committed.
    def reset_unless_committed(model, &block)
      names = []
      has_committed = collecting(names, &block)
      @leftovers.note_end(model) if has_committed
    ensure
      warn_once if names.any?
      @leftovers.remove(model, names) unless has_committed
    end

    def without_customer(&block)
      names = []
      collecting(names, &block)
    ensure
      @leftovers.note_without_customer(names)
    end

    private

    def collecting(names)
      of_outer_middleware = Thread.current[:foreshard_settings]
      Thread.current[:foreshard_settings] = names
      yield
    ensure
      Thread.current[:foreshard_settings] = of_outer_middleware&.concat(names)
    end

    def check(statement)
      names = Thread.current[:foreshard_settings]
      names&.concat(text_of(statement).scan(SETS_NAME).flatten.compact.map { |name| name.encode("UTF-8").downcase.sub(/\Aschema\z/, "search_path") })
    end

    def warn_once
      warn WARNING unless @warned
      @warned = true
    end

    # A parameter may name a setting, or say that it lasts for the session.
    def text_of(statement)
      sql = statement[:sql].to_s.b
      values = statement[:type_casted_binds]
      return sql unless values.is_a?(Array) && sql.match?(/set_config/i)

      sql.gsub(/\$\d{1,5}/) { |mark| values[mark[1..].to_i - 1].then { |value| value == false ? "false" : "'#{value.to_s.b.delete(';')}'" } }
    end
  end

  # Names the customer to the proxy in a request's first pass, and holds the customer during the second.
  class Middleware
    MAX_BODY_BYTES = 1 << 32
    BLOCK_BYTES = 1 << 16
    DEFAULTS = { model: "User", session_key: "user_id", look_ups: [], sign_up: /(?!)/, hold_seconds: 300 }.freeze

    def initialize(app, options)
      @app = app
      @options = DEFAULTS.merge(options)
      @look_ups = LookUps.new(@options[:look_ups])
      @settings = SettingWatcher.new(@options[:session_settings]) if @options[:atomic]
    end

    def call(env)
      request = ActionDispatch::Request.new(env)
      return route(request) unless env["HTTP_FORESHARD_FOUND"]

      customer = Rack::Utils.unescape_path(env["HTTP_FORESHARD_CUSTOMER"].to_s)
      serve(env, customer, drawn_id: signs_up?(request) ? customer : "")
    end

    private

    def route(request)
      env = request.env
      customer = customer_of(request)
      question = @look_ups.question(request)
      needs_sidecar = signs_up?(request) || question.any?
      named = env["HTTP_FORESHARD_NAMED"]
      return answer(env, 421, question.merge(naming(request, customer))) if named == "false" && (needs_sidecar || customer)
      # The sidecar has not answered, and an unknown home is no unknown value.
      return answer(env, 503) if named == "true" && needs_sidecar

      serve(env, customer.to_s, drawn_id: "")
    end

    def signs_up?(request)
      request.post? && @options[:sign_up].match?(request.path)
    end

    # Devise keeps the id as the first element of nested arrays.
    def customer_of(request)
      @options[:customer]&.call(request).presence || [request.session[@options[:session_key]]].flatten.first
    end

    def naming(request, customer)
      signs_up?(request) ? { "customer" => draw_id, "sign-up" => "true" } : { "customer" => customer }.compact
    end

    def serve(env, customer, drawn_id:)
      return serve_without_customer(env) if customer.empty? || customer.include?("\0")

      model.include(DrawnId) unless model < DrawnId
      hold = Hold.new(model, @options.fetch(:group), customer)
      on_one_connection { hold.take(@options[:hold_seconds], @settings&.leftovers) ? serve_held(env, hold, drawn_id) : answer(env, 421) }
    end

    def serve_without_customer(env)
      @settings ? @settings.without_customer { @app.call(env) } : @app.call(env)
    end

    # The hold reads the settings of the connection that the transaction will use. This keeps it for as long as a transaction does in this version of Rails.
    def on_one_connection(&block)
      return yield unless @settings

      model.respond_to?(:with_connection) ? model.with_connection(&block) : yield(model.connection)
    end

    # The application can also leave by "throw", as Warden does, which no "rescue" would see.
    def serve_held(env, hold, drawn_id)
      Thread.current[:foreshard_new_customer] = drawn_id
      response = hold.release_after(env, @options[:atomic] ? serve_atomically(env) : @app.call(env))
    ensure
      Thread.current[:foreshard_new_customer] = nil
      hold.release unless response
    end

    def serve_atomically(env)
      response = nil
      @settings.reset_unless_committed(model) do
        model.transaction(joinable: false) do
          response = @app.call(env)
          raise ActiveRecord::Rollback if response.first >= 500

          # If the application has swallowed an error of the database, this fails, where a commit would roll back in silence.
          Foreshard.select(model, "1") if may_have_failed?
          true
        end
      end
      response
    end

    # Asking Rails for the driver's connection would end its lazy transactions.
    def may_have_failed?
      model.connection_pool.with_connection do |connection|
        driver = connection.instance_variable_get(:@raw_connection) || connection.instance_variable_get(:@connection)
        !driver || driver.transaction_status == PG::PQTRANS_INERROR
      end
    end

    def draw_id
      return SecureRandom.uuid if model.type_for_attribute(model.primary_key).type == :uuid

      Foreshard.select(model, "nextval(?)", model.sequence_name)
    end

    def model
      @options[:model].constantize
    end

    def answer(env, status, question = {})
      discard(env["rack.input"])
      [status, question.to_h { |name, value| ["foreshard-#{name}", ERB::Util.url_encode(value)] }, []]
    end

    # A server resets a connection with an unread body, and the proxy then loses the answer.
    def discard(input)
      block = +""
      size = 0
      size += block.bytesize while size < MAX_BODY_BYTES && input&.read(BLOCK_BYTES, block)
    end
  end
end
