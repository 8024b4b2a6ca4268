using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine;

/// <summary>
/// The state that a family of commands keeps in an engine beside the keys, with the work that it needs between requests. A family without such state registers
/// only its handlers.
/// </summary>
internal abstract class EngineModule : IDisposable
{
    /// <summary>The module's memory outside the store, in bytes. It counts towards maxmemory.</summary>
    public virtual long ManagedBytes => 0;

    /// <summary>The module's jobs of <c>BackgroundWork</c>. Each takes the time, does a small step, and returns false if it had nothing to do.</summary>
    public virtual IEnumerable<Func<long, bool>> BackgroundJobs => [];

    /// <summary>The module's parts of one pass of <c>Defragmentation</c>. Each compacts a few blocks, and returns true when it is done.</summary>
    public virtual IEnumerable<Func<bool>> Compactions => [];

    /// <summary>Called several times a second, before a slice of background work.</summary>
    public virtual void BeginCron(long nowMs)
    {
    }

    /// <summary>Called several times a second, after that slice.</summary>
    public virtual void EndCron(long nowMs)
    {
    }

    /// <summary>Called after every slice of background work.</summary>
    public virtual void EndSlice(long nowMs)
    {
    }

    /// <summary>Whether a propagated write without key arguments changes only the module's state, so that a slot move can skip it.</summary>
    public virtual bool ChangesNoKeys(CommandRow row) => false;

    /// <summary>Handles a command that is not in the command table; null if it is not the module's.</summary>
    public virtual ExecutionResult? DispatchUnknown(ClientSession session, in RequestArguments request, long nowMs) => null;

    /// <inheritdoc/>
    public virtual void Dispose()
    {
    }
}
