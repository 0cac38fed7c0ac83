# Rails' cache, and its sessions in that cache, in two regions: ruby rails_app.rb PORT PORT
require "logger"
require "active_support/all"
require "action_dispatch"
require "rack/mock"

# Rails only logs the errors of its cache, so the program ends as soon as one is logged.
ActiveSupport::Cache::Store.logger = Logger.new($stdout, level: :error, formatter: ->(*, message) { abort message })
# The default of one second could run out on a busy machine.
LIMITS = { connect_timeout: 60, read_timeout: 60, write_timeout: 60 }
US, EU = ARGV.map { |port| ActiveSupport::Cache.lookup_store(:redis_cache_store, url: "redis://127.0.0.1:#{port}", **LIMITS) }

def move
  puts "move"
  $stdout.flush
  $stdin.gets
end

def expect(expected, actual)
  raise "expected #{expected.inspect}, got #{actual.inspect}" unless expected == actual
end

def visit(cache, path, cookie = "")
  app = lambda do |env|
    request = ActionDispatch::Request.new(env)
    request.session[:user] = "ann" if path == "/login"
    request.reset_session if path == "/logout"
    [200, {}, [request.session[:user].to_s]]
  end
  stack = ActionDispatch::Cookies.new(ActionDispatch::Session::CacheStore.new(app, cache: cache))
  Rack::MockRequest.new(stack).get(path, "HTTP_COOKIE" => cookie)
end

cookie = visit(US, "/login")["Set-Cookie"][/[^;]+/]
computed = 0
US.fetch("users/7/profile") { computed += 1 }
US.write("long/" + "x" * 600, "kept")
US.write_multi({ "views/a" => 1, "views/b" => 2 })
US.increment("visits", 1, expires_in: 600)
move

expect("ann", visit(EU, "/", cookie).body)
visit(US, "/logout", cookie)
expect("", visit(EU, "/", cookie).body)

[EU, US].each { |cache| cache.fetch("users/7/profile") { computed += 1 } }
expect(1, computed)
expect("kept", EU.read("long/" + "x" * 600))
expect({ "views/a" => 1, "views/b" => 2 }, EU.read_multi("views/a", "views/b"))
expect(2, EU.increment("visits", 1, expires_in: 600))
EU.delete_matched("views/*")
expect(nil, US.read("views/a"))
puts "ok"
