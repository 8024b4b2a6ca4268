using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Search;

/// <summary>Connects the search indexes and the running queries to an engine.</summary>
internal sealed class SearchModule(CommandEngine engine, ulong randomSeed) : EngineModule
{
    private readonly ReplicatedSearchCommands _replicated = new(engine);
    private readonly TemporaryIndexes _temporary = new(engine);

    public IndexCatalog Indexes { get; } = new(engine, randomSeed);

    public QueryScheduler Queries { get; } = new(engine);

    public override long ManagedBytes => Indexes.ManagedBytes;

    public override IEnumerable<Func<long, bool>> BackgroundJobs => [RunQueries, Indexes.Updates.WorkSome];

    public override IEnumerable<Func<bool>> Compactions => Indexes.All.Select(entry => (Func<bool>)(() => entry.IsDropped || entry.Index.CompactSome()));

    public override void BeginCron(long nowMs)
    {
        Indexes.Cron(nowMs);
        Queries.Cron(nowMs);
        _temporary.Cron(nowMs);
    }

    public override void EndSlice(long nowMs)
    {
        if (Queries.TakeHasFinished())
        {
            engine.Waiting.ResumeReady(nowMs);
        }
    }

    /// <summary>Index definitions reach a move's target separately, and FT.DROPINDEX DD propagates each key's deletion as a command of its own.</summary>
    public override bool ChangesNoKeys(CommandRow row) => row.Module == BuiltInModule.Search && row.Keys.Count == 0;

    public override ExecutionResult? DispatchUnknown(ClientSession session, in RequestArguments request, long nowMs) =>
        session.Kind == SessionKind.Master && ReplicatedSearchCommands.IsCommand(request[0]) ? _replicated.Dispatch(session, request, nowMs) : null;

    public override void Dispose() => Indexes.Dispose();

    private bool RunQueries(long nowMs)
    {
        // Apply pending search index updates before running queries, so that a query never sees a deleted key's document.
        Indexes.Updates.CatchUp(nowMs);
        return Queries.RunSome(nowMs);
    }
}
