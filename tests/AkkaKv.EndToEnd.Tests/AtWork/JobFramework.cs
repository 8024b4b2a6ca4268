using AkkaKv.EndToEnd.Tests.Clients;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.AtWork;

/// <summary>A job framework with its own worker program and its default settings. Paths are relative to this project's sources.</summary>
/// <remarks>
/// All its programs find the server in <c>REDIS_URL</c>. The producer adds a job for each line of its input, and at the end prints <c>unfinished: N</c>, the
/// number of jobs that the framework still has or has given up. A job appends its line to the file <c>JOB_LOG</c>. A worker ends on SIGTERM.
/// </remarks>
/// <param name="Name">The framework's name.</param>
/// <param name="Producer">The command line of the producer.</param>
/// <param name="Workers">The command line of each worker. A cache has none: its producer runs a round of reads and writes for each job.</param>
internal sealed record JobFramework(string Name, string[] Producer, params string[][] Workers)
{
    private const string Python = "python-job-queues";

    private static readonly string[] RqWorker = [Python, "-m", "rq.cli", "worker"];

    /// <summary>RQ's default worker runs one job at a time and forks for it, which is too slow for thousands. SimpleWorkers run beside it.</summary>
    public static IReadOnlyList<JobFramework> All { get; } =
    [
        new("Celery", [Python, "clients-at-work/celery_jobs.py"], [Python, "-m", "celery", "--app", "celery_jobs", "worker"]),
        new("RQ", [Python, "clients-at-work/rq_jobs.py"], [RqWorker, .. Enumerable.Repeat<string[]>([.. RqWorker, "-w", "rq.SimpleWorker"], 6)]),
        new("Sidekiq", ["ruby", "clients-at-work/sidekiq_jobs.rb"], ["sidekiq", "--require", "./clients-at-work/sidekiq_jobs.rb"]),
        new("BullMQ", ["node", "node-clients/bullmq-jobs.mjs", "produce"], ["node", "node-clients/bullmq-jobs.mjs", "work"]),
        new("Django", [Python, "clients-at-work/django_cache.py"]),
    ];

    /// <summary>The reason to skip a test of the frameworks; null if all can run on this machine.</summary>
    public static string? WhyMissing() => InstalledPrograms.WhyMissing(Python, "ruby", "sidekiq") ?? NodeJsScripts.WhyMissing();

    /// <summary>Starts a producer or a worker.</summary>
    public static TestProcess Start(string[] command, string url, string log) => TestProcess.Start("env", [
        "--chdir", ClientSources.Folder!, $"REDIS_URL={url}", $"RQ_REDIS_URL={url}", $"JOB_LOG={log}",
        "PYTHONPATH=clients-at-work", "PYTHONDONTWRITEBYTECODE=1", "PYTHONUNBUFFERED=1", .. command,
    ]);
}
