# frozen_string_literal: true

require "active_support/lazy_load_hooks"
require "active_support/notifications"
require "concurrent"
require "erb"
require "rack/body_proxy"

# Foreshard's middleware for Rails. docs/guides/existing-applications.md explains it and its options.
module Foreshard
  # The customer is in another partition or is moving, so this database may lack its rows.
  class CustomerAway < StandardError
    attr_reader :home

    def initialize(message = nil, home = nil)
      @home = home.presence
      super(@home ? "#{message}; try the partition #{@home}" : message)
    end
  end

  # A statement would miss the rows of customers in other partitions, and succeed.
  class NoCustomer < StandardError; end

  class << self
    # These are the middleware's. Rails creates it in every process, also in a worker.
    attr_accessor :options
  end

  # Keeps the customer of a job or a thread from moving during the block, or raises CustomerAway.
  def self.hold(customer, &block)
    raise ArgumentError, "Foreshard needs the id of a customer, not #{customer.inspect}" unless [String, Integer].include?(customer.class) && customer != ""
    raise "Foreshard.hold needs Foreshard::Middleware among the application's middlewares" unless options

    Hold.new(options, customer.to_s).during(&block)
  end

  # Declares that the block is meant for whichever customers are in this region's database.
  def self.local_customers(&block)
    Scope.new.during(&block)
  end

  # Names the customer for the jobs that the block queues.
  def self.working_for(customer)
    outer = Thread.current[:foreshard_customer]
    Thread.current[:foreshard_customer] = customer
    yield
  ensure
    Thread.current[:foreshard_customer] = outer
  end

  # Bypasses the query cache, and leaves the thread without a connection if it had none.
  def self.select(model, expression, *values)
    model.connection_pool.with_connection { |connection| connection.execute("SELECT #{model.sanitize_sql([expression, *values])}").values.dig(0, 0) }
  end

  def self.error_field(error, field = PG::PG_DIAG_SQLSTATE)
    error.cause.try(:result)&.error_field(field)
  end

  # Lets a request or a job use the group's tables, and so the threads that it starts. It ends for all of them at once.
  class Scope
    def self.present = Thread.current.thread_variable_get(:foreshard_scopes).to_a.select(&:open?)

    def initialize
      @open = true
      Thread.current.thread_variable_set(:foreshard_scopes, [*Scope.present, self])
    end

    def during
      yield
    ensure
      close
    end

    def open? = @open
    def close = @open = false
  end

  # Passes the scopes to a new thread.
  module ScopedThread
    ruby2_keywords def initialize(*)
      thread_variable_set(:foreshard_scopes, Scope.present)
      super
    end

    Thread.prepend(self)
  end

  # Passes the scopes to a task of a pool, such as a future or load_async.
  module ScopedPool
    def post(*arguments, &task)
      scopes = Scope.present
      super(*arguments) do |*given|
        Thread.current.thread_variable_set(:foreshard_scopes, scopes)
        task.call(*given)
      end
    end

    Concurrent::ThreadPoolExecutor.prepend(self)
  end

  # Gives each request a scope, also one without a customer. It lasts through a streamed body and the server's callbacks.
  module ScopedRequest
    def call(env)
      return super if env["foreshard.scope"]&.open?

      scope = env["foreshard.scope"] = Scope.new
      status, headers, body = super
      callbacks = env["rack.after_reply"]&.push(scope.method(:close))
      [status, headers, callbacks ? body : Rack::BodyProxy.new(body) { scope.close }]
    ensure
      scope&.close if status.to_i < 200
    end
  end

  # Refuses a statement on the group's tables outside a scope, before it is sent.
  module Guard
    CATALOG_SECONDS = 60
    NAME = /(?:"[^"]*"|[[:word:].])+/
    LITERAL_OR_COMMENT = %r{'[^']*'|--.*|/\*[\s\S]*?\*/}
    BEFORE_FROM = /\A.*?(?=\b(?:from|using)\b|\z)/m
    # Any name after a comma counts from the first FROM on, so a column can be taken for a table.
    TABLE = /(?:\b(?:from|join|update|into|using)\s|(?:\A|[(;])\s*(?:table|copy)\s|,)[\s(]*(?:only\s+)?(?=(#{NAME}))/
    # It consumes every name, since a search that began inside quotes would take quadratic time.
    CALL = /(#{NAME})(\s*\()?/
    # Migrations, the db tasks and the console are meant for one database. A live action only learns at its next write that its request has ended.
    RAILS_TOOL = %r{/(active_record/(migration|fixtures|tasks/)|rails/commands/console/|action_controller/metal/live)}
    # A test database from a dump of the schema has the fence too, but its table of groups is empty.
    HAS_GROUP = "SELECT pg_relation_size(to_regclass('foreshard_tables.table_group')) > 0, to_regproc('foreshard_tables.guarded_names') IS NOT NULL"
    CATALOGS = Concurrent::Map.new

    def self.start(_event, _id, payload)
      return if Foreshard.options.nil? || Scope.present.any? || payload[:name] == "SCHEMA"

      name = guarded_name_in(payload[:sql], payload[:connection])
      return if name.nil? || caller.any?(RAILS_TOOL)

      raise NoCustomer, "this thread works for no customer, so its statement on #{name.chomp('(')} would miss the rows of customers in other partitions. " \
                        "Put the work into Foreshard.hold(customer), or queue the job there. " \
                        "Use Foreshard.local_customers if it is meant for whichever customers are in this database"
    end

    def self.finish(*) = nil

    # Reads the catalog only for a statement with such names, since others may have to be the first of a transaction, or end a failed one.
    def self.guarded_name_in(sql, connection)
      return unless connection&.adapter_name&.start_with?("Post")

      names_in(sql).find { |name| guarded_names(connection).include?(name) }
    end

    def self.names_in(sql)
      text = sql.scrub.downcase.gsub(LITERAL_OR_COMMENT, " ").sub(BEFORE_FROM) { |head| head.tr(",", " ") }
      (text.scan(TABLE).flatten + text.scan(CALL).filter_map { |name, is_call| "#{name}(" if is_call }).map { |name| name.delete('"') }
    end

    def self.guarded_names(connection)
      now = Process.clock_gettime(Process::CLOCK_MONOTONIC)
      expires, names = CATALOGS[connection.pool]
      return names if expires && now < expires

      read_names(connection).tap { |read| CATALOGS[connection.pool] = [now + CATALOG_SECONDS, read] }
    end

    def self.read_names(connection)
      has_group, is_current = connection.select_rows(HAS_GROUP, "SCHEMA").first
      return [] unless has_group
      raise "The fence is older than this middleware: run foreshard tables install" unless is_current

      connection.select_values("SELECT foreshard_tables.guarded_names()", "SCHEMA")
    end

    ActiveSupport::Notifications.subscribe("sql.active_record", self)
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

  # Lets a job hold the customer for which it was queued. A callback would come too late: Active Job loads the arguments first, and many jobs discard
  # themselves if a record is missing.
  module Job
    attr_reader :foreshard_customer

    def serialize
      super.merge({ "foreshard_customer" => foreshard_customer || Thread.current[:foreshard_customer] }.compact)
    end

    def deserialize(data)
      @foreshard_customer = data["foreshard_customer"]
      super
    end

    def perform_now
      return super if foreshard_customer.nil? || foreshard_customer == Thread.current[:foreshard_customer]

      begin
        Foreshard.hold(foreshard_customer) { super }
      rescue CustomerAway => e
        rescue_with_handler(e) || raise
      end
    end

    # A refusal while the arguments are loaded must not pass for a missing record.
    def rescue_with_handler(error)
      super unless error.cause.is_a?(NoCustomer)
    end

    ActiveSupport.on_load(:active_job) { prepend Job }
  end

  # Keeps a customer from moving. It needs no transaction and no connection meanwhile, so both stay the application's.
  class Hold
    RETRY_SECONDS = [0.025, 0.05, 0.1, 0.2, 0.4, 0.8, 1.6, 3.2].freeze
    ELSEWHERE = "FS001"
    MOVING = %w[FS002 40001].freeze
    NOT_INSTALLED = %w[3F000 42883].freeze

    def initialize(options, customer)
      @model = options[:model].constantize
      @group = options.fetch(:group)
      @seconds = options[:hold_seconds]
      @customer = customer
    end

    def take
      @expires = Process.clock_gettime(Process::CLOCK_MONOTONIC) + @seconds.to_i
      @id = Foreshard.select(@model, "foreshard_tables.hold(?, ?, ?)", @group, @customer, @seconds)
    rescue ActiveRecord::StatementInvalid => e
      case Foreshard.error_field(e)
      when ELSEWHERE then raise away("is not at home here", Foreshard.error_field(e, PG::PG_DIAG_MESSAGE_DETAIL))
      when *MOVING then raise away("is moving")
      when *NOT_INSTALLED then raise "The fence is missing or older than this middleware: run foreshard tables install #{@group}"
      else raise
      end
    end

    def during(&block)
      take_patiently
      begin
        Scope.new.during { Foreshard.working_for(@customer, &block) }
      ensure
        release
        confirm
      end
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

    # The work is done, so a failure is only logged. The hold then expires.
    def release
      Foreshard.select(@model, "foreshard_tables.release_hold(?)", @id) if @id
      @id = nil
    rescue ActiveRecord::ActiveRecordError => e
      @model.logger&.warn("Foreshard could not release a hold: #{e.message}")
    end

    def at_home?
      Foreshard.select(@model, "foreshard_tables.is_home(?, CAST(? AS text))::text", @group, @customer) == "true"
    end

    private

    # No proxy repeats a job or a thread, so it waits here to see whether the move happens. A refusal must not end the caller's transaction.
    def take_patiently(pauses = RETRY_SECONDS.dup)
      @model.connection_pool.with_connection(&:transaction_open?) ? @model.transaction(requires_new: true) { take } : take
    rescue CustomerAway => e
      raise if pauses.empty? || !MOVING.include?(Foreshard.error_field(e.cause))

      sleep pauses.shift
      retry
    end

    # A move can overtake work that outlasts its hold, and that work then finds no rows.
    def confirm
      return if Process.clock_gettime(Process::CLOCK_MONOTONIC) < @expires || at_home?

      raise away("has begun to move during work that took longer than hold_seconds (#{@seconds})")
    end

    def away(reason, home = nil)
      CustomerAway.new("customer #{@customer} of #{@group} #{reason}", home)
    end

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
        break unless watcher.alive?

        yield event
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
      rescue ActiveRecord::ConnectionTimeoutError
        next # The streams may occupy the whole pool. That is no reason to end one, and the next check asks again.
      end
    end
  end

  # Finds the value by which the sidecars can look a request's customer up.
  class LookUps
    MAX_VALUE = 256

    def initialize(rules)
      @rules = rules
    end

    # A registration asks for all its values, since any of them may be taken.
    def question(request, signs_up:)
      found = @rules.lazy.filter_map { |rule| column_and_value(request, rule) }
      columns, values = (signs_up ? found.to_a : found.first(1)).transpose
      columns ? { "look-up" => columns, "value" => values } : {}
    end

    private

    def column_and_value(request, rule)
      path = rule.fetch(:path, //).match(request.path)
      value = path && value_of(request, rule, path)
      value = value.is_a?(String) ? value.scrub.strip : ""
      [rule.fetch(:column), value] if value.length.between?(1, MAX_VALUE)
    end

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

  # Names the customer to the proxy in a request's first pass, and holds the customer during the second.
  class Middleware
    prepend ScopedRequest

    MAX_BODY_BYTES = 1 << 32
    BLOCK_BYTES = 1 << 16
    IMPOSSIBLE_CUSTOMER = "22P02"
    DEFAULTS = { model: "User", session_key: "user_id", look_ups: [], sign_up: /(?!)/, hold_seconds: 300 }.freeze
    OPTIONS = [:group, :customer, *DEFAULTS.keys].freeze

    def initialize(app, options)
      @app = app
      @options = Foreshard.options = DEFAULTS.merge(checked(options))
      @look_ups = LookUps.new(@options[:look_ups])
      # The middlewares before this one, and the error pages, belong to the request too.
      Rails::Application.prepend(ScopedRequest) if defined?(Rails::Application)
    end

    def call(env)
      request = ActionDispatch::Request.new(env)
      return route(request) unless env["HTTP_FORESHARD_FOUND"]

      customer = Rack::Utils.unescape_path(env["HTTP_FORESHARD_CUSTOMER"].to_s)
      serve(env, customer, drawn_id: signs_up?(request) ? customer : "")
    end

    private

    # A misspelled option would let requests run without their customer.
    def checked(options)
      raise ArgumentError, 'Foreshard has no option "atomic". For one transaction per request, use an around_action.' if options[:atomic]

      unknown = (options.compact_blank.keys - OPTIONS).first
      raise ArgumentError, %(Foreshard has no option "#{unknown}". Its options are #{OPTIONS.join(', ')}.) if unknown

      if options.fetch(:model, "User").to_s != "User" && !options.key?(:session_key)
        raise ArgumentError, %(Foreshard needs "session_key", since a user's id is not that of its "model". Name the entry of the session, or nil.)
      end

      options
    end

    def route(request)
      env = request.env
      customer = customer_of(request)
      question = @look_ups.question(request, signs_up: signs_up?(request))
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
      return @app.call(env) if customer.empty? || customer.include?("\0")

      model.include(DrawnId) unless model < DrawnId
      hold = Hold.new(@options, customer)
      take_or_answer(env, hold) || Foreshard.working_for(customer) { serve_held(env, hold, drawn_id) }
    end

    # Takes the hold, or else returns the response. The application itself answers for an id that no customer can have.
    def take_or_answer(env, hold)
      hold.take
      nil
    rescue CustomerAway
      answer(env, 421)
    rescue ActiveRecord::StatementInvalid => e
      Foreshard.error_field(e) == IMPOSSIBLE_CUSTOMER ? @app.call(env) : raise
    end

    # The application can also leave by "throw", as Warden does, which no "rescue" would see.
    def serve_held(env, hold, drawn_id)
      Thread.current[:foreshard_new_customer] = drawn_id
      response = hold.release_after(env, @app.call(env))
    ensure
      Thread.current[:foreshard_new_customer] = nil
      hold.release unless response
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
      [status, question.to_h { |name, values| ["foreshard-#{name}", Array(values).map { |value| ERB::Util.url_encode(value) }.join(",")] }, []]
    end

    # A server resets a connection with an unread body, and the proxy then loses the answer.
    def discard(input)
      block = +""
      size = 0
      size += block.bytesize while size < MAX_BODY_BYTES && input&.read(BLOCK_BYTES, block)
    end
  end
end
