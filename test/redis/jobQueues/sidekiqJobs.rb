# Jobs for jobQueues.test.ts. `ruby sidekiqJobs.rb FIRST END` adds some, and `sidekiq -r` works on them.
require 'sidekiq'

Sidekiq.options[:poll_interval_average] = 1

class FailsOnce
  include Sidekiq::Worker
  sidekiq_retry_in { 1 }

  def perform(id, text)
    mark = File.join(ENV.fetch('MARKS'), id.to_s)
    return File.write("#{mark}.done", text.length) if File.exist?(mark)

    File.write(mark, '')
    sleep 0.1
    raise "the first attempt fails: #{text[0, 5000]}"
  end
end

if $PROGRAM_NAME == __FILE__
  (ARGV[0].to_i...ARGV[1].to_i).each { |id| FailsOnce.perform_in(id % 2, id, 'x' * 50_000) }
end
