using Akka.Actor;
using AkkaKv.Actors.Composition;
using AkkaKv.DataNode;
using AkkaKv.DataNode.Saving;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Network;
using AkkaKv.Persistence.Files;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Persistence;

public sealed class BackgroundSaveTests
{
    private const int Saves = 50;

    /// <summary>
    /// Regression test: the disk fails while the keyspace is still serialising the snapshot. The save then reports its end twice, and must not free the
    /// snapshot twice, which sometimes crashed the node.
    /// </summary>
    [Fact]
    public async Task Saves_to_an_unwritable_path_report_an_error_and_do_not_crash()
    {
        using var system = ActorSystem.Create("saves");
        var ended = new TaskCompletionSource<List<string?>>(TaskCreationOptions.RunContinuationsAsynchronously);
        var keyspace = system.ActorOf(Props.Create(() => new SavingActor(ended)));
        keyspace.Tell("begin");
        var errors = await ended.Task.WaitAsync(TimeSpan.FromSeconds(60));
        Assert.Equal(Saves, errors.Count);
        Assert.All(errors, Assert.NotNull);
        await system.Terminate();
    }

    /// <summary>
    /// A test actor that owns a key-value store and handles one message at a time, as the keyspace actor does. It repeatedly tries to save an RDB file to an
    /// unwritable path.
    /// </summary>
    private sealed class SavingActor : ReceiveActor
    {
        private readonly AkkaKv.Keyspace.KeyValueStore _store = RandomStoreGenerator.Create(seed: 1, keysOfEachType: 30);
        private readonly TestNode _node = new();
        private readonly List<string?> _errors = [];

        public SavingActor(TaskCompletionSource<List<string?>> ended)
        {
            void Begin()
            {
                if (_store.TryBeginSnapshot(inParts: true) is not { } snapshot)
                {
                    // No snapshot can start while the earlier saves are still finishing, so try again.
                    Self.Tell("begin");
                    return;
                }

                var dump = new ChunkedRdbSnapshotWriter(snapshot, new RdbPreamble(RdbPreamble.CompatibleVersion, 0, 0, null), new RdbFormat(false, true),
                    SystemClock.Instance, SystemBackgroundWorkRunner.Instance);
                var file = new RdbFile(SystemDisk.Instance, "/dev/null/nowhere", "dump.rdb", ".new");
                var queue = new DiskQueue(MachineServices.Real, Self.AsMailbox());
                new BackgroundSave(MachineServices.Real, dump, file, queue, Self.AsMailbox(), 0, (_, error) => Finished(error)).Start();
            }

            void Finished(string? error)
            {
                _errors.Add(error);
                if (_errors.Count == Saves)
                {
                    ended.TrySetResult(_errors);
                }
                else
                {
                    Self.Tell("begin");
                }
            }

            var turn = new KeyspaceWorkContext(_node.Engine, new ReplyDurabilityGate(SystemClock.Instance, quorum: null), fence: null, MachineServices.Real);
            Receive<string>(_ => Begin());
            Receive<IKeyspaceWorkItem>(work =>
            {
                try
                {
                    work.Execute(turn);
                }
                catch (Exception e)
                {
                    ended.TrySetException(e);
                }
            });
        }

        protected override void PostStop()
        {
            _store.Dispose();
            _node.Dispose();
        }
    }
}
