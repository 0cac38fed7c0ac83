# frozen_string_literal: true

# The site of SiteComparison in Rails. PLAIN=1 leaves the middleware out.
ENV["DATABASE_URL"] = "postgresql:///#{ENV.fetch('PGDATABASE')}?pool=16"

require "logger"
require "rails"
require "action_controller/railtie"
require "active_record/railtie"
require "active_job/railtie"
require "foreshard"

# It has the default middlewares of Rails.
class Site < Rails::Application
  config.eager_load = false
  config.cache_classes = true
  config.secret_key_base = "t" * 64
  config.logger = Logger.new($stderr)
  config.log_level = :warn
  unless ENV["PLAIN"]
    options = { group: "site", customer: ->(request) { request.headers["X-User"] }, sign_up: %r{\A/users\z},
                look_ups: [{ column: "users.email", field: "email" }, { column: "users.email", field: "other" }] }
    config.middleware.insert_after ActionDispatch::Session::CookieStore, Foreshard::Middleware, options
  end
end
Site.initialize!

ROWS_SEEN_BY_JOBS = Queue.new

# It discards itself if its row is missing, as the jobs of Active Storage do.
class NoteJob < ActiveJob::Base
  discard_on(ActiveJob::DeserializationError) { ROWS_SEEN_BY_JOBS << 0 }

  def perform(_note) = ROWS_SEEN_BY_JOBS << 1
end

class User < ActiveRecord::Base; end

# One kind of note starts a job.
class Note < ActiveRecord::Base
  after_create_commit { NoteJob.perform_later(self) if body == "on_commit" }
end

# It knows the request's user.
class ApplicationController < ActionController::Base
  private

  def note(body) = Note.create!(user_id: request.headers["X-User"], body: body)
  def email = User.uncached { User.find(request.headers["X-User"]).email }
  def ok = render(plain: "ok")
end

# These actions answer in one piece.
class PagesController < ApplicationController
  def up = ok
  def page = render(plain: email)
  def raw = render(plain: request.raw_post.bytesize)
  def login = render(plain: User.exists?(email: params[:email]) ? "known" : "unknown")

  def users
    User.create!(email: params[:email])
    render plain: "created"
  end

  def upload
    note("upload")
    render plain: params[:file].size
  end

  def job
    NoteJob.perform_later(note("job"))
    render plain: ROWS_SEEN_BY_JOBS.pop
  end

  def on_commit
    Note.transaction { note("on_commit") }
    render plain: ROWS_SEEN_BY_JOBS.pop
  end

  # Only an outermost transaction can choose its isolation.
  def durable
    Note.transaction(isolation: :read_committed) { note("durable") }
    Note.transaction do
      note("undone")
      raise ActiveRecord::Rollback
    end
    ok
  end

  def failed
    note("failed")
    raise "the action fails on purpose"
  end

  def swallowed
    note("before")
    suppress(ActiveRecord::StatementInvalid) { Note.connection.execute("SELECT 1 / 0") }
    note("after")
    ok
  end

  def slow
    note("first")
    Note.connection_pool.release_connection
    sleep 0.5
    note("second")
    ok
  end

  def afterwards
    note("answer")
    request.env["rack.after_reply"] << lambda do
      sleep 0.3
      Note.connection_pool.with_connection { note("afterwards") }
    end
    ok
  end

  def library
    sleep 0.05
    Thread.new { User.connection_pool.with_connection { User.exists? } }.join
    ok
  end
end

# These actions run in threads of their own.
class StreamsController < ApplicationController
  include ActionController::Live

  # Rack reads the whole of a body without this header, to compute a tag.
  before_action { response.headers["Last-Modified"] = Time.now.httpdate }

  def export
    3.times { send_and_pause("#{email}\n", 0.15) }
  ensure
    response.stream.close
  end

  def events
    note("events")
    response.headers["Content-Type"] = "text/event-stream"
    response.headers["X-Accel-Buffering"] = "no"
    loop { send_and_pause("data: #{email}\n\n", 0.2) }
  rescue ActionController::Live::ClientDisconnected
    response.stream.close
  end

  private

  def send_and_pause(text, seconds)
    response.stream.write(text)
    sleep seconds
  end
end

Site.routes.draw do
  [PagesController, StreamsController].each do |controller|
    controller.public_instance_methods(false).each { |name| match name.to_s, to: "#{controller.controller_name}##{name}", via: :all }
  end
end

run Site
