# frozen_string_literal: true

# The application of MiddlewareIT on the libraries of Rails. Its arguments are its own port, that of PostgreSQL, and the database.
require "logger"
require "action_controller"
require "active_job"
require "active_record"
require "global_id"
require "rack/session/cookie"
require "foreshard"

ActiveRecord::Base.establish_connection(adapter: "postgresql", host: "127.0.0.1", port: ARGV[1], database: ARGV[2], username: "app", pool: 20,
                                        prepared_statements: false)

GlobalID.app = "shop"
ActiveJob::Base.queue_adapter = :test

class User < ActiveRecord::Base
  include GlobalID::Identification
end

# It discards itself if its record is missing, as the jobs of Active Storage do.
class VisitJob < ActiveJob::Base
  discard_on(ActiveJob::DeserializationError) { Thread.current[:outcome] = "discarded" }
  rescue_from(Foreshard::CustomerAway) { |away| Thread.current[:outcome] = "away #{away.home}" }

  def perform(_user)
    visit_behind_the_gate
    Thread.current[:outcome] = "done"
  end
end

# Runs the queued job. A refusal has to leave the worker's transaction usable.
def work
  ActiveJob::Base.execute(VisitJob.queue_adapter.enqueued_jobs.last)
  User.exists?
  Thread.current[:outcome]
end

def wait_at_the_gate
  File.write("waiting", "")
  sleep 0.01 while File.exist?("waiting")
end

def visit_behind_the_gate
  wait_at_the_gate
  User.update_all("visits = visits + 1").to_s
end

def gated_body(moment)
  return [Thread.new { visit_behind_the_gate }.to_s] if moment == "thread"
  return Rack::BodyProxy.new([]) { visit_behind_the_gate } if moment == "afterwards"

  moment == "stream" ? Enumerator.new { |body| body << visit_behind_the_gate } : [visit_behind_the_gate]
end

# The pool's thread is older than every request but the first.
POOL = Concurrent::FixedThreadPool.new(1)
def count_in_threads = Concurrent::Future.execute(executor: POOL) { User.count }.value! + Thread.new { User.count }.value

def report(name)
  yield
  warn "done: #{name}"
rescue StandardError => e
  warn "#{e.message.include?('works for no customer') ? 'refused' : e.inspect}: #{name}"
end

# It changes the rows of all customers in this database.
class ResetVisits < ActiveRecord::Migration[6.1]
  def up = User.update_all(visits: 0)
end

def work_without_a_customer(statements)
  statements.each { |statement| report(statement) { User.connection.execute(statement) } }
  report("a job") { ActiveJob::Base.execute(VisitJob.new(User.new(id: 7)).serialize) }
  report("another way in") { User.find_by_sql("SELECT user_count()") }
  report("local customers") { Foreshard.local_customers { User.count } }
  report("a migration") { ResetVisits.migrate(:up) }
end

rare_events = Enumerator.new do |events|
  events << "#{User.count};"
  wait_at_the_gate
  Thread.list.select { |thread| thread.backtrace&.any?(/foreshard\.rb.*watch/) }.each(&:join)
  events << "#{User.count};"
end

shop = lambda do |env|
  request = ActionDispatch::Request.new(env)
  next [200, { "content-type" => "text/event-stream" }, rare_events] if request.path == "/gated/events"
  next [200, {}, gated_body(File.basename(request.path))] if request.path.start_with?("/gated/")
  next [200, {}, [request.params["transaction"] ? User.transaction { work } : work]] if request.path == "/work"
  next [200, {}, [count_in_threads.to_s]] if request.path == "/threads"

  if %w[/users /invite].include?(request.path)
    request.session["user_id"] = User.create!(email: request.params["email"]).id
  elsif request.path == "/queue"
    VisitJob.perform_later(User.find(env["HTTP_FORESHARD_CUSTOMER"]))
  elsif request.path.start_with?("/visit")
    User.where(id: request.session["user_id"]).update_all("visits = visits + 1")
  end
  [request.path.end_with?("failed") ? 500 : 200, {}, []]
end

look_ups = [
  { column: "users.email", path: %r{^/users$}, field: "email" },
  { column: "users.token", path: %r{^/by/(.+)} },
  { column: "users.token", header: "Authorization" }
]
options = { group: "g", sign_up: %r{^/users$}, look_ups: look_ups, **JSON.parse(ENV.fetch("OPTIONS", "{}"), symbolize_names: true) }
held = Foreshard::Middleware.new(shop, options)
work_without_a_customer(ENV["STATEMENTS"].lines(chomp: true)) if ENV["STATEMENTS"]
# Rails returns a request's connection to the pool, from which the next request takes it.
pooled = lambda do |env|
  held.call(env)
ensure
  User.connection_pool.release_connection
end
site = Rack::Session::Cookie.new(pooled, secret: "t" * 64)
require "rackup" if Rack.release >= "3"
(defined?(Rackup) ? Rackup : Rack)::Handler.get("webrick").run(site, Host: "127.0.0.1", Port: ARGV[0])
