# Runs Sidekiq jobs while the master changes. Input and output are as in node-clients/at-work.mjs.
# Usage: ruby at_work.rb router PORT | sentinel PORT...
require 'sidekiq'

WAY, *PORTS = ENV['AT_WORK_ARGUMENTS']&.split || ARGV
PREFIX = "work-sidekiq-#{WAY}"
ADDRESS =
  if WAY == 'router'
    { url: "redis://127.0.0.1:#{PORTS[0]}" }
  else
    { url: 'redis://mymaster', role: :master, sentinels: PORTS.map { |port| { host: '127.0.0.1', port: port.to_i } } }
  end
Sidekiq.configure_client { |config| config.redis = ADDRESS }
Sidekiq.configure_server { |config| config.redis = ADDRESS }
Sidekiq.logger.level = Logger::ERROR

# A job that appends its number to the list of finished jobs.
class Job
  include Sidekiq::Worker
  sidekiq_options queue: PREFIX

  def perform(number)
    Sidekiq.redis { |redis| redis.rpush("#{PREFIX}:done", number) }
  rescue Redis::BaseError
    sleep 0.02
    retry
  end
end

if ENV['AT_WORK_ARGUMENTS'].nil?
  $stdout.sync = true
  environment = { 'AT_WORK_ARGUMENTS' => ARGV.join(' ') }
  worker = spawn(environment, 'sidekiq', '-r', File.expand_path(__FILE__), '-q', PREFIX, '-c', '1', '-t', '1', in: :close)
  last = 0
  from = 0
  paused = false
  added = {}
  finished = lambda do
    Sidekiq.redis { |redis| redis.lrange("#{PREFIX}:done", 0, -1) }.map(&:to_i)
  rescue Redis::BaseError
    sleep 0.02
    retry
  end
  Thread.new do
    loop do
      unless paused
        number = (last += 1)
        begin
          Job.perform_async(number)
          added[number] = true
        rescue StandardError => e
          puts "error: producer: #{e.class} #{e.message}"
        end
      end
      sleep 0.02
    end
  end
  $stdin.each_line do |line|
    round, kind = line.split
    break if kind == 'end'

    since = last
    sleep 0.02 until finished.call.any? { |number| number > since }
    paused = true
    if kind == 'planned'
      done = []
      missing = []
      500.times do
        done = finished.call.select { |number| number > from }
        missing = added.keys.select { |number| number > from } - done
        break if missing.empty?

        sleep 0.02
      end
      puts "#{round}: missing #{missing.size}, twice #{done.size - done.uniq.size}"
    end
    from = last
    paused = false
    puts "#{round}: working"
  end
  Process.kill('KILL', worker)
  puts 'done'
  exit!(0)
end
