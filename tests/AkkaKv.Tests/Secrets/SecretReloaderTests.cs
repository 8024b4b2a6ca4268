using System.Globalization;
using System.Text;
using AkkaKv.Node.Secrets;
using AkkaKv.Platform;
using AkkaKv.Settings;
using AkkaKv.Simulation.Disks;
using AkkaKv.Simulation.Engine;
using AkkaKv.Tests.Persistence.Aof;

namespace AkkaKv.Tests.Secrets;

public sealed class SecretReloaderTests : IDisposable
{
    private const string Worker = "file watcher";
    private const string Current = "/secret";
    private const string Previous = "/secret.previous";

    private readonly IDisk _disk = new SimulatedDisk(new SimulationRandom(1), () => DateTimeOffset.UnixEpoch).Mount();
    private readonly ManualClockAndWorkers _machine = new();
    private readonly SecretFile _file = new("akkakv.cluster.secret", Current) { LengthMin = 3 };
    private readonly List<CurrentAndPreviousSecret> _changes = [];
    private readonly WarningLog _log = new();
    private readonly FileWatcher _watcher;
    private readonly SecretReloader _reloader;
    private readonly IDisposable _subscription;

    public SecretReloaderTests()
    {
        Write(Current, "old");
        Assert.Null(_file.Load(_disk));
        _subscription = _file.Secret.Subscribe(_changes.Add);
        _watcher = new FileWatcher(_disk, _machine);
        _reloader = new SecretReloader([_file], _watcher, _log);
    }

    public void Dispose()
    {
        _subscription.Dispose();
        _watcher.Dispose();
    }

    [Fact]
    public void A_rotation_is_one_change_and_deleting_the_previous_file_is_another()
    {
        Poll(3);
        Write(Current, "new");
        Poll(1);
        Write(Previous, "old");
        Poll(2);
        _disk.Delete(Previous);
        Poll(9);
        Assert.Equal([new("new", "old"), new("new")], _changes);
    }

    [Fact]
    public void A_half_written_file_is_not_taken()
    {
        Write(Current, "half");
        Poll(1);
        Write(Current, "half and half");
        Poll(2);
        Assert.Equal([new("half and half")], _changes);
    }

    [Theory]
    [InlineData(Current, null)]
    [InlineData(Current, "")]
    [InlineData(Current, " \r\n")]
    [InlineData(Current, "ab")]
    [InlineData(Current, "\0\0\0\0")]
    [InlineData(Previous, "ab")]
    public void A_bad_file_keeps_the_secret_and_is_reported_once(string path, string? text)
    {
        if (text is null)
        {
            _disk.Delete(path);
        }
        else
        {
            Write(path, text);
        }

        Poll(20);
        Assert.Empty(_changes);
        Assert.True(_reloader.HasFailed);
        Assert.Contains(path, Assert.Single(_log.Warnings));

        Write(path, "old");
        Poll(2);
        Assert.False(_reloader.HasFailed);
        Assert.Equal(["old"], _file.Secret.Value.Accepted);
    }

    [Fact]
    public void A_watch_that_throws_is_retried_and_does_not_hold_up_the_others()
    {
        var calls = 0;
        var watch = _watcher.Watch("certificates", () => [Current], _ => ++calls == 1 ? throw new InvalidOperationException("not yet") : null, _log);
        Write(Current, "new");
        Poll(2);
        Assert.Equal(("not yet", "new"), (watch.Problem, _file.Secret.Current));
        Poll(20);
        Assert.Equal((false, 2), (watch.HasFailed, calls));
    }

    [Fact]
    public void Disposing_ends_a_subscription_and_the_thread()
    {
        Dispose();
        _file.Secret.Change(new CurrentAndPreviousSecret("new"));
        _machine.Drain(Worker);
        Assert.Empty(_changes);
        Assert.True(_machine.HasEnded(Worker));
    }

    private void Write(string path, string text) => _disk.WriteAllBytes(path, Encoding.UTF8.GetBytes(text));

    private void Poll(int times)
    {
        for (var i = 0; i < times; i++)
        {
            _machine.MonotonicMs += 1000;
            Assert.True(_machine.Step(Worker));
        }
    }

    private sealed class WarningLog : ILog
    {
        public List<string> Warnings { get; } = [];

        public void Debug(string format, params object?[] arguments) => Assert.Fail(format);

        public void Info(string format, params object?[] arguments) => Assert.DoesNotContain("new", arguments);

        public void Warning(string format, params object?[] arguments) => Warnings.Add(string.Format(CultureInfo.InvariantCulture, format, arguments));

        public void Error(string format, params object?[] arguments) => Assert.Fail(format);

        public void Error(Exception cause, string format, params object?[] arguments) => Assert.Fail(format);
    }
}
