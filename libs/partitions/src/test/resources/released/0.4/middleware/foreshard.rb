# frozen_string_literal: true

require "erb"

# Foreshard's middleware for Rails. docs/guides/existing-applications.md explains it and its options.
module Foreshard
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

  class Middleware
    MAX_VALUE = 256
    REFUSALS = %w[FS001 FS002 40001].freeze

    def initialize(app, options)
      @app = app
      @options = {model: "User", session_key: "user_id", look_ups: [], sign_up: /(?!)/}.merge(options)
    end

    def call(env)
      request = ActionDispatch::Request.new(env)
      signs_up = request.post? && @options[:sign_up].match?(request.path)
      return serve(env, Rack::Utils.unescape_path(env["HTTP_FORESHARD_CUSTOMER"].to_s), signs_up) if env["HTTP_FORESHARD_FOUND"]

      # Devise keeps the id as the first element of nested arrays.
      customer = [request.session[@options[:session_key]]].flatten.first
      question = look_up(request)
      named = env["HTTP_FORESHARD_NAMED"]
      if named == "false" && (signs_up || customer || question.any?)
        answer(421, question.merge(signs_up ? {"customer" => draw_id, "sign-up" => "true"} : {"customer" => customer}.compact))
      elsif named == "true" && (signs_up || question.any?)
        answer(503) # The sidecar has not answered, and an unknown home is no unknown value.
      else
        serve(env, customer.to_s, false)
      end
    end

    private

    # Runs the request in one transaction, during which the customer cannot move. The application's own transactions become savepoints.
    def serve(env, customer, signs_up)
      return @app.call(env) if customer.empty?

      model.include(DrawnId) unless model < DrawnId
      Thread.current[:foreshard_new_customer] = signs_up ? customer : ""
      response = answer(421)
      model.transaction(joinable: false) do
        enter(customer)
        response = @app.call(env)
        raise ActiveRecord::Rollback if response.first >= 500

        # If the application has swallowed an error of the database, this fails, where a commit would roll back in silence.
        model.connection.execute("SELECT")
      end
      response
    ensure
      Thread.current[:foreshard_new_customer] = nil
    end

    def enter(customer)
      model.connection.execute(model.sanitize_sql(["SELECT foreshard_tables.enter(?, ?)", @options.fetch(:group), customer]))
    rescue ActiveRecord::StatementInvalid => error
      raise REFUSALS.include?(error.cause.try(:result)&.error_field(PG::PG_DIAG_SQLSTATE)) ? ActiveRecord::Rollback : error
    end

    def look_up(request)
      @options[:look_ups].each do |rule|
        path = rule.fetch(:path, //).match(request.path)
        value = path && value_of(request, rule, path)
        value = value.is_a?(String) ? value.scrub.strip : ""
        return {"look-up" => rule.fetch(:column), "value" => value} if value.length.between?(1, MAX_VALUE)
      end
      {}
    end

    def value_of(request, rule, path)
      return request.headers[rule[:header]].to_s.split.last if rule[:header]
      return Rack::Utils.unescape_path(path[1]) unless rule[:field]

      fields = request.query_parameters.merge(request.request_parameters)
      Array(rule[:field]).reduce(fields) { |inner, name| inner[name] if inner.is_a?(Hash) }
    end

    def draw_id
      return SecureRandom.uuid if model.type_for_attribute(model.primary_key).type == :uuid

      model.connection.execute(model.sanitize_sql(["SELECT nextval(?)", model.sequence_name])).getvalue(0, 0)
    end

    def model
      @options[:model].constantize
    end

    def answer(status, question = {})
      [status, question.to_h { |name, value| ["foreshard-#{name}", ERB::Util.url_encode(value)] }, []]
    end
  end
end
