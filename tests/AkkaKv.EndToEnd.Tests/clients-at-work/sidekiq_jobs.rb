# A Sidekiq job for JobFrameworkTests. As a program it is the producer; JobFramework.cs describes input and output. Sidekiq reads REDIS_URL itself.
require 'sidekiq'
require 'sidekiq/api'

# Appends its argument to the log of executions.
class Record
  include Sidekiq::Worker

  def perform(job)
    File.write(ENV.fetch('JOB_LOG'), "#{job}\n", mode: 'a')
  end
end

if $PROGRAM_NAME == __FILE__
  $stdin.each_line { |line| Record.perform_async(line.strip) }
  puts "unfinished: #{Sidekiq::Queue.new.size + Sidekiq::RetrySet.new.size + Sidekiq::DeadSet.new.size}"
end
