# The application of MiddlewareIT on the libraries of Rails. Its arguments are its own port and that of PostgreSQL.
require "logger"
require "action_controller"
require "active_record"
require "rack/session/cookie"
require "foreshard"

ActiveRecord::Base.establish_connection(adapter: "postgresql", host: "127.0.0.1", port: ARGV[1], database: "foreshard", username: "app", pool: 20)

class User < ActiveRecord::Base; end

shop = lambda do |env|
  request = ActionDispatch::Request.new(env)
  if %w[/users /invite].include?(request.path)
    request.session["user_id"] = User.create!(email: request.params["email"]).id
  elsif request.path.start_with?("/visit")
    User.where(id: request.session["user_id"]).update_all("visits = visits + 1")
    (User.connection.execute("SELECT 1 / 0") rescue nil) if request.path.end_with?("swallowed")
  end
  [request.path.end_with?("failed") ? 500 : 200, {}, []]
end

look_ups = [
  {column: "users.email", path: %r{^/users$}, field: "email"},
  {column: "users.token", path: %r{^/by/(.+)}},
  {column: "users.token", header: "Authorization"}
]
site = Rack::Session::Cookie.new(Foreshard::Middleware.new(shop, group: "g", sign_up: %r{^/users$}, look_ups: look_ups), secret: "t" * 64)
require "rackup" if Rack.release >= "3"
(defined?(Rackup) ? Rackup : Rack)::Handler.get("webrick").run(site, Host: "127.0.0.1", Port: ARGV[0])
