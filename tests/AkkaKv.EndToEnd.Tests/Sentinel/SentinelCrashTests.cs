using Akka.Actor;
using Akka.Configuration;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.SentinelNode;
using AkkaKv.Configuration;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.EndToEnd.Tests.Sentinel;

/// <summary>Tests an in-process sentinel whose monitor actor fails, or that is told to simulate a crash. Nothing listens on its master's port.</summary>
public sealed class SentinelCrashTests : IAsyncLifetime
{
    private readonly TestDirectory _directory = new();
    private readonly ActorSystem _system = ActorSystem.Create(
        "crash", ConfigurationFactory.ParseString("akka.loglevel = OFF").WithFallback(ActorSystemConfiguration.Defaults));
    private readonly ExitRecordingProcess _process = new();
    private readonly int _port = FreePorts.One();
    private IActorRef _sentinel = ActorRefs.Nobody;
    private IActorRef _monitor = ActorRefs.Nobody;

    public async Task InitializeAsync()
    {
        var file = _directory.Write("sentinel.conf", $$"""
            akkakv {
              roles = [sentinel], name = "alone", data-dir = "{{_directory.FullName}}"
              cluster { port = 1, secret = "not-a-secret" }
              sentinel { port = {{_port}}, voters = [alone], masters.mymaster { host = "127.0.0.1", port = {{FreePorts.One()}}, quorum = 1 } }
            }
            """);
        var loaded = ConfigurationLoader.Load(SystemDisk.Instance, [file], [], new Dictionary<string, string>());
        Assert.Empty(loaded.Problems);
        var machine = MachineServices.Real with { Process = _process };
        _system.RunOn(machine);

        // SHUTDOWN makes the monitor fail while the sentinel actor is handling a message, so the next pipelined request goes to the failed monitor.
        _sentinel = _system.ActorOf(SentinelActor.Props(machine, loaded.Settings!, new TlsContext(loaded.Settings!.Tls), new TrafficCounters(),
            () => _monitor.Tell(Kill.Instance)), "sentinel");
        await _sentinel.Ask<PortsOpened>(OpenPortsRequest.Instance, Eventually.DefaultDeadline);
        _monitor = await _system.ActorSelection("/user/sentinel/mymaster").ResolveOne(Eventually.DefaultDeadline);
    }

    public async Task DisposeAsync()
    {
        await _system.Terminate();
        _directory.Dispose();
    }

    [Fact]
    public async Task A_client_whose_monitor_fails_gets_an_error_and_is_then_served_by_the_new_monitor()
    {
        using var client = await RespConnection.OpenAsync(_port);
        await client.SendRawAsync("SHUTDOWN\r\nSENTINEL MASTER mymaster\r\nSENTINEL MASTER mymaster\r\n");

        Assert.Contains("was replaced", (await client.ReceiveAsync()).Text, StringComparison.Ordinal);
        Assert.Equal("mymaster", (await client.ReceiveAsync())[1].Text);
    }

    [Fact]
    public async Task A_simulated_failure_exits_the_process_with_the_same_code_as_Redis()
    {
        _sentinel.Tell(new CrashProcess());

        Assert.Equal(99, await _process.Exited.Task.WaitAsync(Eventually.DefaultDeadline));
    }

    private sealed class ExitRecordingProcess : IProcess
    {
        public TaskCompletionSource<int> Exited { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ProcessIdentity Identity => SystemProcess.Instance.Identity;

        public (long Count, TimeSpan Pauses) Collections => default;

        public long ThreadProcessorNanoseconds => 0;

        public ProcessUsage MeasureUsage() => default;

        public long RaiseOpenFileLimit(long wanted) => wanted;

        public void Exit(int exitCode) => Exited.SetResult(exitCode);
    }
}
