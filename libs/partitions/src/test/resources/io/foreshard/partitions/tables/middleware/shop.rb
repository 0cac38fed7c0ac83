# frozen_string_literal: true

# The application of MiddlewareIT on the libraries of Rails. Its arguments are its own port, that of PostgreSQL, and the database.
require "logger"
require "action_controller"
require "active_record"
require "rack/session/cookie"
require "foreshard"

ActiveRecord::Base.establish_connection(adapter: "postgresql", host: "127.0.0.1", port: ARGV[1], database: ARGV[2], username: "app", pool: 20,
                                        prepared_statements: false, variables: ENV.key?("AT_CONNECT") ? { role: "shop" } : {})

class User < ActiveRecord::Base; end

def visit_behind_the_gate
  File.write("waiting", "")
  sleep 0.01 while File.exist?("waiting")
  User.update_all("visits = visits + 1").to_s
end

def gated_body(moment)
  return Rack::BodyProxy.new([]) { visit_behind_the_gate } if moment == "afterwards"

  moment == "stream" ? Enumerator.new { |body| body << visit_behind_the_gate } : [visit_behind_the_gate]
end

SETS = { "role" => "SET ROLE tenant_", "localrole" => "SET LOCAL ROLE tenant_", "path" => "SET search_path = public, tenant_" }.freeze

def set_tenant(way, chosen)
  case way
  when "parameters" then User.connection.exec_query("SELECT set_config('app.name', '', true), set_config($1, $2, $3)", "SQL", ["app.tenant", chosen, false])
  when "function" then User.connection.execute("SELECT choose('#{chosen}')")
  when "driver" then User.connection.raw_connection.exec("SET app.tenant = #{chosen}")
  else User.connection.execute(SETS.fetch(way, "SET #{way} app.tenant = ") + chosen)
  end
end

shop = lambda do |env|
  request = ActionDispatch::Request.new(env)
  next [200, {}, gated_body(File.basename(request.path))] if request.path.start_with?("/gated/")
  next [200, {}, [User.connection.select_value("SELECT settings()")]] if request.path == "/show"

  if %w[/users /invite].include?(request.path)
    request.session["user_id"] = User.create!(email: request.params["email"]).id
  elsif request.path.start_with?("/set/")
    set_tenant(request.path.split("/")[2], Integer(env["HTTP_FORESHARD_CUSTOMER"]).to_s)
  elsif request.path.start_with?("/visit")
    User.where(id: request.session["user_id"]).update_all("visits = visits + 1")
  end
  suppress(ActiveRecord::StatementInvalid) { User.connection.execute("SELECT 1 / 0") } if request.path.end_with?("swallowed")
  [request.path.end_with?("failed") ? 500 : 200, {}, []]
end

look_ups = [
  { column: "users.email", path: %r{^/users$}, field: "email" },
  { column: "users.token", path: %r{^/by/(.+)} },
  { column: "users.token", header: "Authorization" }
]
options = { group: "g", sign_up: %r{^/users$}, look_ups: look_ups, session_settings: ENV["SESSION_SETTINGS"]&.split }
options[:atomic] = true if ENV.key?("ATOMIC")
held = Foreshard::Middleware.new(shop, options)
# Rails returns a request's connection to the pool, from which the next request takes it.
pooled = lambda do |env|
  held.call(env)
ensure
  User.connection_pool.release_connection
end
site = Rack::Session::Cookie.new(pooled, secret: "t" * 64)
require "rackup" if Rack.release >= "3"
(defined?(Rackup) ? Rackup : Rack)::Handler.get("webrick").run(site, Host: "127.0.0.1", Port: ARGV[0])
