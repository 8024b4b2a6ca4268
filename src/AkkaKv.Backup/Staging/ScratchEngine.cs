using AkkaKv.Commands;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Staging;

/// <summary>An engine without clients that executes archived writes as a replica would, so nothing expires unless the log says so.</summary>
internal sealed class ScratchEngine : IDisposable
{
    private readonly CommandEngine _engine;
    private readonly ClientSession _session;
    private readonly string _sourceName;
    private readonly long _nowMs;

    public ScratchEngine(JobEventLoop loop, StagingOptions options, string sourceName)
    {
        var host = new AofReplayEngineHost(loop.Machine.Clock);
        (_sourceName, _nowMs) = (sourceName, loop.Machine.Clock.UnixMs());
        Store = new KeyValueStore(options.Databases, loop.Machine.Random.NextUInt64());
        _engine = BuiltInCommands.CreateEngine(Store, new ServerSettings { Databases = options.Databases }, host, host, host, randomSeed: 1);
        foreach (var (setting, value) in options.EncodingLimits)
        {
            _engine.Settings.Set(setting, value);
        }

        _session = _engine.Connect(host, "", "", _nowMs);
        (_session.Kind, _session.IsAuthenticated) = (SessionKind.Master, true);
    }

    public KeyValueStore Store { get; }

    public void Execute(int database, in RequestArguments command)
    {
        _session.DatabaseIndex = database;
        if (_engine.Execute(_session, command, _nowMs, follows: true) != ExecutionResult.Continue || _session.Reply.ErrorCount > 0)
        {
            throw new BackupException(BackupFailureKind.Other, $"{_sourceName} cannot be restored: "
                + $"AkkaKv cannot read or apply its {IncompatibleKey.Quote(command[0])} of {IncompatibleKey.Quote(command[1])}");
        }

        _session.Output.Restart();
        if (Store.ReclaimCount > 0)
        {
            Store.ReclaimSome(int.MaxValue);
        }
    }

    /// <summary>Removes the keys of some slots, from one database or from all.</summary>
    public void Clear(SlotSet slots, int? database)
    {
        foreach (var index in Enumerable.Range(0, Store.DatabaseCount).Where(index => index == (database ?? index)))
        {
            var (keys, cursor) = (new List<byte[]>(), 0UL);
            do
            {
                cursor = Store[index].Scan(cursor, ref keys, static (ref List<byte[]> found, KeyValueEntry entry) => found.Add(entry.Key.ToArray()));
            }
            while (cursor != 0);

            foreach (var key in keys.Where(key => slots.HasKey(key)))
            {
                Store[index].Remove(key);
            }
        }
    }

    public void Dispose()
    {
        _engine.Dispose();
        Store.Dispose();
    }
}
