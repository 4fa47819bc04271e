# `sidekiq -r` adds JOBS empty jobs and works on them. It prints a line before the first and after the last.
require 'sidekiq'

JOBS = Integer(ENV.fetch('JOBS'))
$stdout.sync = true
Sidekiq.logger.level = Logger::FATAL

class Empty
  include Sidekiq::Worker
  LOCK = Mutex.new
  @@done = 0

  def perform(_text)
    done = LOCK.synchronize { @@done += 1 }
    puts done if [1, JOBS].include?(done)
  end
end

Array.new(JOBS) { ['x' * 100] }.each_slice(1000) { |args| Sidekiq::Client.push_bulk('class' => Empty, 'args' => args) }
